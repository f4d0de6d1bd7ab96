package io.kvorum.storage.recovery;

import io.kvorum.port.DamagedTableException;
import io.kvorum.port.DiskFullException;
import io.kvorum.port.Table;
import io.kvorum.port.Tables;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.disk.DiskStore;
import io.kvorum.storage.disk.Scrub;
import io.kvorum.storage.disk.TableCopy;
import io.kvorum.storage.metadata.Damage;
import io.kvorum.storage.metadata.DamageMark;
import io.kvorum.storage.metadata.Durable;
import io.kvorum.storage.space.Ballast;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.wal.SegmentWriter;
import io.kvorum.storage.wal.SkipLog;
import io.kvorum.version.Record;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The store that a {@link Recovery} fills. That is the checkpoint's table if the engine is {@code disk} and the table is sound.
 * Otherwise it is a new store, and the records of the old table, if there is one, are copied into it. Background only.
 *
 * <p>Only {@code snapshot.json} says where the records are, so its rename commits a change of engine or a salvage. A table that it
 * does not name is left over from a crash before or after that rename.
 */
final class StartingStore {
    private final StoragePorts ports;
    private final Tables tables;
    private final StorageSettings settings;
    private final SkipLog skips;
    private final String actor;
    private final Consumer<Record> replay;
    private final List<Long> found;
    /** Tables whose records have yet to be copied. */
    private final Deque<Source> sources = new ArrayDeque<>();

    private final Set<Long> damaged = new TreeSet<>();
    private final List<String> setAside = new ArrayList<>();

    /** Null until somebody needs it. */
    private Store store;
    /** The table that the checkpoint names; 0 without one. */
    private long named;
    /** That table, while all its rows are verified; else null. */
    private DiskStore suspect;

    private byte[] verified;
    private long verifiedSlices;
    private long copiedBytes;
    private long sourceBytes;

    /** The free space before the new table was made. */
    private long usableBefore;

    private boolean committing;

    private record Source(long number, Copy copy) {}

    private interface Copy {
        /** Reads a piece; true when it was the last. */
        boolean step() throws IOException;
    }

    /** @param replay merges a record into {@link #store} */
    StartingStore(StoragePorts ports, StorageSettings settings, SkipLog skips, String actor, Consumer<Record> replay)
            throws IOException {
        this.ports = ports;
        this.tables = ports.tables();
        this.settings = settings;
        this.skips = skips;
        this.actor = actor;
        this.replay = replay;
        this.found = tables.list();
        Ballast.releaseForStart(ports.disk(), settings);
    }

    boolean hasTables() {
        return !found.isEmpty();
    }

    /** The records are in this table, as of this segment of the log. */
    void fromCheckpoint(long number, long firstSegment) throws IOException {
        named = number;
        Table table = openOrNull(number);
        if (table == null) {
            return;
        }
        try {
            DiskStore opened = DiskStore.open(number, table, actor, ports.readers(), firstSegment);
            if (settings.engine() == EngineType.MEMORY) {
                copy(opened);
            } else if (skips.isSalvaging() || DamageMark.exists(ports.disk(), number)) {
                suspect = opened;
                sourceBytes = opened.bytes();
            } else {
                use(opened);
            }
        } catch (DamagedTableException e) {
            goPast(number, e.getMessage());
            copyFiles(number);
        }
    }

    private void use(DiskStore sound) throws IOException {
        sound.beginWriting();
        store = sound;
    }

    /** A salvage cannot tell where the records are, so it takes those of every table. */
    void fromAllTables() throws IOException {
        for (long number : found) {
            Table table = openOrNull(number);
            if (table != null) {
                copy(number, table);
            }
        }
    }

    private Table openOrNull(long number) throws IOException {
        try {
            return tables.open(number);
        } catch (DamagedTableException e) {
            goPast(number, e.getMessage());
            copyFiles(number);
            return null;
        }
    }

    private void copy(DiskStore source) {
        sourceBytes = source.bytes();
        copy(source.number(), source.table());
    }

    private void copy(long number, Table table) {
        TableCopy copy = new TableCopy(table, this::take, what -> goPast(number, what));
        sources.add(new Source(number, () -> {
            boolean done = copy.step();
            if (done && copy.lostKeys()) {
                copyFiles(number);
            }
            return done;
        }));
    }

    /** The last resort, because single files may still have records that were removed. */
    private void copyFiles(long number) throws IOException {
        if (!found.contains(number)) {
            return;
        }
        for (Tables.TableFile file : tables.files(number)) {
            sources.add(new Source(number, () -> {
                TableCopy.read(file, this::take, what -> goPast(number, what));
                return true;
            }));
        }
    }

    private void take(Record record) {
        replay.accept(record);
        copiedBytes += record.line().length;
        requireMemory();
        requireDisk();
    }

    private void goPast(long number, String reason) {
        if (!skips.isSalvaging()) {
            throw new StorageException(StorageException.Kind.CORRUPT, Damage.ofTable(number, reason));
        }
        String part = damaged.add(number) ? "part of " : "another part of ";
        skips.place(part + Tables.name(number) + " (" + reason + ")");
    }

    /** Whether {@link #step} has work to do before the log is replayed. */
    boolean isReading() {
        return suspect != null || !sources.isEmpty();
    }

    /** Reads a slice of a table, and returns the table's name. */
    String step() throws IOException {
        if (suspect != null) {
            verify();
            return Tables.name(named);
        }
        Source source = sources.element();
        if (source.copy().step()) {
            sources.remove();
        }
        return Tables.name(source.number());
    }

    private void verify() throws IOException {
        try {
            verified = Scrub.verify(suspect.table(), verified);
            copiedBytes = Math.min(sourceBytes, sourceBytes / Scrub.slices(suspect) * ++verifiedSlices);
            if (verified == null) {
                copiedBytes = sourceBytes;
                use(suspect);
                DamageMark.remove(ports.disk(), named);
                suspect = null;
            }
        } catch (DamagedTableException e) {
            goPast(named, e.getMessage());
            copiedBytes = 0;
            copy(suspect);
            suspect = null;
        }
    }

    /** Refuses to take the records of a table into a memory that cannot hold them. */
    private void requireMemory() {
        long limit = settings.memory().recordBytes();
        if (named != 0 && store != null && store.recordMemory().claimedMemory() > limit) {
            throw new StorageException(
                    StorageException.Kind.OUT_OF_MEMORY,
                    "The records do not fit in memory: the limit of "
                            + store.recordMemory().memoryLimit() + " bytes was reached after loading "
                            + store.size() + " records. Start the node with storage.engine=disk, or give it more"
                            + " memory. No data was lost");
        }
    }

    /** Gives up a new table that finds no room, before all the records that it refuses fill the heap. */
    void requireDisk() {
        if (store instanceof DiskStore onDisk && onDisk.isFull() && needsSnapshot()) {
            throw tableIsFull();
        }
    }

    private StorageException tableIsFull() {
        return noRoom("the disk had " + usableBefore + " bytes free and filled up after " + store.size() + " records");
    }

    /** The last steps before the snapshot that commits a copy: makes sure that it has room, and that no crash costs a damaged table. */
    void prepareCommit() throws IOException {
        requireMemory();
        if (store != null && needsSnapshot()) {
            requireRoomForCommit();
        }
        committing = true;
        for (long number : damaged) {
            if (found.contains(number)) {
                DamageMark.write(ports.disk(), number);
            }
        }
    }

    private void requireRoomForCommit() throws IOException {
        long usable = SegmentWriter.usableBytes(ports.disk());
        if (store instanceof DiskStore onDisk) {
            try {
                onDisk.table().flush();
            } catch (DiskFullException e) {
                throw tableIsFull();
            }
        } else if (usable < store.bytes()) {
            throw new StorageException(
                    StorageException.Kind.IO,
                    "Not enough disk space to convert the data files for the in-memory engine ("
                            + store.bytes() + " bytes needed, " + usable + " available)."
                            + " Free some space, or start the node with storage.engine=disk. No data was lost");
        }
    }

    /** Deletes a new table that no snapshot can name yet: a refused start must not leave the disk full. */
    void abandon() throws IOException {
        if (!committing && number() != 0 && needsSnapshot()) {
            tables.delete(number());
        }
    }

    /** Why this start takes longer than others, as an addition to the name of the file that it reads. */
    String purpose() {
        if (suspect != null) {
            return " (verifying)";
        }
        if (store == null || store.size() == 0 || !needsSnapshot()) {
            return "";
        }
        return " (copying into " + (number() == 0 ? "memory" : Tables.name(number())) + ")";
    }

    private StorageException noRoom(String figures) {
        return new StorageException(
                StorageException.Kind.IO,
                "Not enough disk space to copy the records into a new RocksDB database (" + figures
                        + "). Free some space"
                        + (named == 0 ? ", or start the node with storage.engine=memory" : "") + ". No data was lost");
    }

    long copiedBytes() {
        return copiedBytes;
    }

    long bytesToCopy() {
        return Math.max(sourceBytes, copiedBytes);
    }

    /** Null until the checkpoint's table was accepted, or {@link #create} was called. */
    Store store() {
        return store;
    }

    /**
     * Makes the new store.
     *
     * @param seed for a store in memory
     * @param snapshotBytes length of the snapshot that is going to be copied
     * @param logFollows false if the log does not go on where that snapshot ends, so a table may hold what lies between
     */
    void create(long seed, long snapshotBytes, boolean logFollows) throws IOException {
        // Leftovers may hold the room that is needed now. A salvage may still need their records.
        if (logFollows && !skips.isSalvaging()) {
            dropTablesExcept(named);
        }
        if (settings.engine() == EngineType.MEMORY) {
            store = new MemoryStore(seed, settings.memory());
            return;
        }
        usableBefore = SegmentWriter.usableBytes(ports.disk());
        if (usableBefore < snapshotBytes) {
            throw noRoom("about " + snapshotBytes + " bytes needed, " + usableBefore + " available");
        }
        long number = 1 + found.stream().reduce(named, Math::max);
        store = DiskStore.create(number, tables.create(number), actor, ports.readers());
        Durable.syncDirectory(ports.disk());
    }

    /** The table in use; 0 without one. */
    long number() {
        return store instanceof DiskStore onDisk ? onDisk.number() : 0;
    }

    /** Whether the records are not where {@code snapshot.json} says. */
    boolean needsSnapshot() {
        return number() != named;
    }

    /** Gets rid of the other tables, once {@code snapshot.json} says where the records are. */
    void dropOtherTables() throws IOException {
        dropTablesExcept(number());
    }

    /** The present names of the damaged tables that were dropped. */
    List<String> setAside() {
        return setAside;
    }

    private void dropTablesExcept(long kept) throws IOException {
        for (long number : tables.list()) {
            if (number != kept) {
                drop(number);
            }
        }
    }

    private void drop(long number) throws IOException {
        if (!DamageMark.exists(ports.disk(), number)) {
            tables.delete(number);
            return;
        }
        String ending = ".damaged-" + ports.clock().wallMillis();
        tables.setAside(number, ending);
        Durable.syncDirectory(ports.disk());
        DamageMark.remove(ports.disk(), number);
        setAside.add(Tables.name(number) + ending);
    }
}

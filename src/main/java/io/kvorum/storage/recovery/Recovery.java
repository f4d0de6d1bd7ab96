package io.kvorum.storage.recovery;

import io.kvorum.port.Clock;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Disk;
import io.kvorum.port.DiskFullException;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageException.Kind;
import io.kvorum.storage.StorageListener;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.disk.DiskStore;
import io.kvorum.storage.metadata.CleanMarker;
import io.kvorum.storage.metadata.Damage;
import io.kvorum.storage.metadata.Durable;
import io.kvorum.storage.metadata.HealingMark;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.storage.metadata.LossMark;
import io.kvorum.storage.metadata.PromiseFloor;
import io.kvorum.storage.metadata.PromiseHorizon;
import io.kvorum.storage.metadata.PurgeFiles;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.storage.metadata.SyncMark;
import io.kvorum.storage.snapshot.ObsoleteFiles;
import io.kvorum.storage.snapshot.SnapshotContent;
import io.kvorum.storage.snapshot.SnapshotReader;
import io.kvorum.storage.snapshot.SnapshotWriter;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.wal.SegmentWriter;
import io.kvorum.storage.wal.SkipLog;
import io.kvorum.version.HybridTimestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The recovery of a data directory at startup. It reads the snapshot and the segments after it ({@link LogReplay}),
 * and then makes the directory ready for writes. {@link StartingMetadata} judges what the small files say about the last
 * run. Recovery runs only in the background, one {@link #step} at a time, and its working memory does not depend on the
 * length of the files.
 *
 * <p>Recovery can crash at any step and be repeated. Until it has a {@link #result}, it only deletes obsolete files,
 * repairs the log's tail with the bytes that are already there, and replaces small files atomically.
 */
public final class Recovery {
    private static final long STEP_BYTES = 4 << 20;

    private final StoragePorts ports;
    private final Disk disk;
    private final Clock clock;
    private final StorageSettings settings;
    private final SkipLog skips;
    private final long freshSeed;
    private final List<String> notices = new ArrayList<>();
    private final Set<String> damagedFiles = new LinkedHashSet<>();
    private final LogReplay log;
    private final StartingMetadata metadata;

    private boolean prepared;
    private RecordReplay records;
    private SiblingSearch siblings;
    private StartingStore starting;

    /** The level that the snapshot states. */
    private int snapshotLevel = 1;

    /** Null unless the snapshot is being read. */
    private SnapshotReader snapshot;

    private long snapshotBytes;
    private long snapshotBytesRead;
    private long snapshotCommit;
    private Recovered result;

    /**
     * The result of a recovery: a store that is ready to serve.
     *
     * @param identity the directory's owner, with the actor that mints dots from now on
     * @param counter the highest counter that the actor has used
     * @param snapshotCommit the last commit that the snapshot contains, or 0 without a snapshot
     * @param logBytes the length of the log after the snapshot
     * @param maxTimestamp the highest timestamp of any record
     * @param promiseFloorMillis see {@link PromiseFloor}
     * @param promiseHorizonMillis see {@link PromiseHorizon}
     * @param copyBytes the size of the damaged files that the last healing has kept
     * @param lostRecords whether damage has destroyed records, at this start or at an earlier one whose
     *     {@link LossMark} is still there
     * @param notices messages for the operator
     */
    public record Recovered(
            Store store,
            SegmentWriter writer,
            Identity identity,
            long counter,
            long snapshotCommit,
            long logBytes,
            HybridTimestamp maxTimestamp,
            long promiseFloorMillis,
            long promiseHorizonMillis,
            PurgeHorizon purged,
            long usableBytes,
            long copyBytes,
            boolean lostRecords,
            List<String> notices) {}

    /** The progress after a step, see {@link StorageListener#recoveryProgress}. */
    record Progress(boolean done, String file, long bytesRead, long bytesTotal, int keys, boolean exceedsMemory) {}

    public Recovery(StoragePorts ports, StorageSettings settings) {
        this.ports = ports;
        this.disk = ports.disk();
        this.clock = ports.clock();
        this.settings = settings;
        this.freshSeed = ports.entropy().nextLong() >>> 1;
        this.skips = new SkipLog(settings.salvage(), settings.logsKeys());
        this.log = new LogReplay(ports, settings, skips, line -> records.logLine(line), notices, damagedFiles);
        this.metadata = new StartingMetadata(ports, settings, skips, notices, damagedFiles);
    }

    /**
     * Does the next bounded piece of work.
     *
     * @throws StorageException when the directory cannot be used
     */
    Progress step() throws IOException {
        try {
            return progress(advance());
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof DamagedTableException damage) {
                throw new StorageException(Kind.CORRUPT, Damage.ofTable(starting.number(), damage.getMessage()), e);
            }
            throw e.getCause();
        }
    }

    /** Does the work of one step, and returns the name of the file that the step read. */
    private String advance() throws IOException {
        String file = Identity.FILE;
        if (!prepared) {
            prepare();
            prepared = true;
        } else if (snapshot != null) {
            file = SnapshotWriter.FILE;
            if (Reading.on(file, snapshot::step, STEP_BYTES)) {
                endSnapshot();
            }
        } else if (starting.isReading()) {
            file = starting.step();
            records.endStep();
        } else if (siblings.awaitsTable() && store() instanceof DiskStore) {
            siblings.step(store(), clock.wallMillis());
        } else if (log.isReading()) {
            file = log.step(STEP_BYTES);
            records.endStep();
        } else {
            finish();
        }
        if (result == null) {
            starting.requireDisk();
            starting.awaitCompactions();
        }
        return file;
    }

    private Progress progress(String file) {
        Store store = starting.store();
        long ofSnapshot = snapshot != null ? snapshot.position() : snapshotBytesRead;
        boolean exceedsMemory = store != null
                && store.recordMemory().claimedMemory() > settings.memory().recordBytes();
        return new Progress(
                result != null,
                file + starting.purpose(),
                ofSnapshot + log.bytesRead() + starting.copiedBytes(),
                snapshotBytes + log.bytesTotal() + starting.bytesToCopy(),
                store == null ? 0 : store.size(),
                exceedsMemory);
    }

    /** Returns the outcome, once a step has reported that recovery is done. */
    Recovered result() {
        return result;
    }

    /** Closes what a failed step left open, and frees the records. */
    void abandon() throws IOException {
        StartingStore withTable = starting != null && starting.number() != 0 ? starting : null;
        starting = null;
        if (snapshot != null) {
            snapshot.close();
        }
        log.close();
        if (withTable != null) {
            withTable.abandon();
        }
    }

    private void prepare() throws IOException {
        // The previous process's renames and new files may still be only in the page cache. Sync them before deleting
        // anything.
        Durable.syncDirectory(disk);
        List<String> names = disk.list();
        for (String name : names) {
            if (name.endsWith(Durable.TEMPORARY)) {
                disk.delete(name);
            }
        }
        boolean hasLog = log.find(names);
        boolean hasSnapshot = disk.exists(SnapshotWriter.FILE);
        metadata.read(hasSnapshot || hasLog);
        Identity identity = metadata.identity();
        siblings = new SiblingSearch(settings, identity);
        records = new RecordReplay(this::store, settings, identity, siblings);
        starting = new StartingStore(
                ports, settings, skips, identity == null ? "" : identity.actor(), records::tableRecord);
        if (hasSnapshot) {
            snapshotBytes = disk.size(SnapshotWriter.FILE);
            snapshot = new SnapshotReader(disk, SnapshotWriter.FILE, settings, records::line, skips);
        } else {
            log.beginSegments(1);
            // A table is created only after the first segment, and that segment is deleted only after a snapshot.
            if (starting.hasTables() && !log.has(1L)) {
                log.missing(1, 1);
                starting.fromAllTables();
            }
        }
    }

    /**
     * Returns the store. It is created for the first record, or at the end, because its hash seed comes from the
     * snapshot.
     */
    private Store store() {
        if (starting.store() == null) {
            long seed = snapshot != null && snapshot.seed() >= 0 ? snapshot.seed() : freshSeed;
            try {
                starting.create(
                        seed,
                        snapshot == null ? 0 : disk.size(SnapshotWriter.FILE),
                        snapshot == null || log.has(snapshot.firstSegment()));
                if (metadata.identity() != null && starting.store() instanceof DiskStore onDisk) {
                    onDisk.useLevel(metadata.identity().level());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return starting.store();
    }

    private void endSnapshot() throws IOException {
        SnapshotReader read = snapshot;
        read.close();
        snapshot = null;
        snapshotBytesRead = read.position();
        snapshotLevel = read.level();
        if (read.damage() != null) {
            skips.goPast(read.damage());
            damagedFiles.add(SnapshotWriter.FILE);
        }
        snapshotCommit = read.commit();
        log.beginAfter(read);
        if (read.table() != 0) {
            if (read.damage() == null && log.followsWithoutGap()) {
                starting.resumeHealing(read.table());
            }
            starting.fromCheckpoint(read.table(), read.firstSegment());
        } else if (!log.has(read.firstSegment())) {
            starting.fromAllTables();
        }
    }

    private void finish() throws IOException {
        log.checkAgainstMarker(metadata.marker());
        starting.prepareCommit();
        if (starting.store() instanceof DiskStore onDisk) {
            records.noteTable(onDisk);
        }
        boolean salvaged = !skips.isEmpty() || !damagedFiles.isEmpty();
        SyncMark synced = metadata.synced();
        boolean lostEnd = log.recordLostEnd(synced);
        boolean clean = !log.isTorn()
                && !lostEnd
                && !skips.isSalvaging()
                && metadata.provesCleanShutdown(log.lastCommit(), records.maxOwnCounter());
        Identity now = clean ? metadata.identity() : metadata.withNewActor(Math.max(snapshotLevel, log.highestLevel()));
        Salvage salvage = salvaged ? new Salvage(disk, clock, settings, now.level(), damagedFiles) : null;
        if (salvaged) {
            salvage.keepCopies();
            // Written before any damaged file is replaced, because if this start then fails, the directory looks intact
            // to the next start.
            LossMark.write(disk, clock.wallMillis());
        }
        if (!clean) {
            writeIdentity(now, salvaged);
        }
        SegmentWriter writer = salvaged
                ? salvage.rewrite(store(), log.lastSegment(), log.lastCommit(), notices::add)
                : log.repairTail(now.level(), clean, lostEnd);
        boolean rewritten = salvaged || commitEngine(writer);
        starting.dropOtherTables();
        starting.setAside().forEach(name -> notices.add("The corrupt RocksDB directory was renamed to " + name));
        CleanMarker.consume(disk);
        if (skips.isSalvaging()) {
            notices.add(salvaged ? skips.summary() + salvage.summary() : "Salvage found no corruption");
        }
        result = new Recovered(
                store(),
                writer,
                now,
                clean ? metadata.marker().counter() : 0,
                rewritten ? writer.lastCommit() : snapshotCommit,
                rewritten ? 0 : log.bytesRead(),
                records.maxTimestamp(),
                PromiseFloor.recover(disk, clock, synced.floorMillis(), notices::add),
                PromiseHorizon.recover(disk, clock, synced.promisedMillis(), notices::add),
                PurgeFiles.recover(disk, metadata.horizonWithoutFile(now.level(), log.lastCommit()), notices::add),
                SegmentWriter.usableBytes(disk),
                copyBytes(),
                LossMark.exists(disk),
                notices);
    }

    private long copyBytes() {
        try {
            HealingMark mark = new HealingMark(disk, ports.tables());
            mark.damage().ifPresent(notices::add);
            return mark.copyBytes();
        } catch (IOException e) {
            notices.add("The damaged files that the last healing kept cannot be measured, and stay: " + e.getMessage());
            return 0;
        }
    }

    /** Writes the first snapshot of an engine that is new to the directory, and returns whether that was necessary. */
    private boolean commitEngine(SegmentWriter writer) throws IOException {
        try {
            Store store = store();
            if (!starting.needsSnapshot()) {
                return false;
            }
            long segment = writer.rotate();
            new SnapshotContent(store).writeAtOnce(disk, settings, writer.level(), segment, writer.lastCommit());
            ObsoleteFiles.deleteSegmentsBefore(disk, segment, notices::add);
            if (store.size() > 0) {
                notices.add("storage.engine has changed: all " + store.size() + " records are now kept "
                        + (store instanceof DiskStore ? "on disk" : "in memory"));
            }
            return true;
        } catch (IOException | UncheckedIOException | StorageException e) {
            writer.close();
            throw e;
        }
    }

    /**
     * Writes the identity, but lets the disk engine start on a full disk without it. That is safe because the actor in
     * the file counts only together with a clean shutdown marker, and a clean shutdown writes both files.
     */
    private void writeIdentity(Identity now, boolean salvaged) throws IOException {
        try {
            now.write(disk);
        } catch (DiskFullException e) {
            if (metadata.identity() == null || salvaged || starting.number() == 0) {
                throw e;
            }
        }
    }
}

package io.kvorum.storage.recovery;

import io.kvorum.port.Clock;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Disk;
import io.kvorum.port.DiskFullException;
import io.kvorum.port.Entropy;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageException.Kind;
import io.kvorum.storage.StorageListener;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.disk.DiskStore;
import io.kvorum.storage.metadata.CleanMarker;
import io.kvorum.storage.metadata.Damage;
import io.kvorum.storage.metadata.Durable;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.storage.metadata.LossMark;
import io.kvorum.storage.metadata.PromiseFloor;
import io.kvorum.storage.metadata.PurgeFiles;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.storage.metadata.SyncMark;
import io.kvorum.storage.snapshot.ObsoleteFiles;
import io.kvorum.storage.snapshot.SnapshotContent;
import io.kvorum.storage.snapshot.SnapshotReader;
import io.kvorum.storage.snapshot.SnapshotWriter;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.wal.RecordLine;
import io.kvorum.storage.wal.SegmentScanner;
import io.kvorum.storage.wal.SegmentWriter;
import io.kvorum.storage.wal.SkipLog;
import io.kvorum.storage.wal.TailRepair;
import io.kvorum.storage.wal.WalFormat;
import io.kvorum.version.FastLine;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Level;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The recovery of a data directory at startup. It reads the snapshot and the segments after it, then decides whether
 * damage at the end is a torn write and whether the node keeps its actor. It runs only in the background, one
 * {@link #step} at a time, and its working memory does not depend on the length of the files.
 *
 * <p>Recovery can crash at any step and be repeated. Until it has a {@link #result}, it only deletes obsolete files,
 * repairs the log's tail with the bytes that are already there, and replaces small files atomically.
 */
public final class Recovery {
    private static final long STEP_BYTES = 4 << 20;

    private final StoragePorts ports;
    private final Disk disk;
    private final Clock clock;
    private final Entropy entropy;
    private final StorageSettings settings;
    private final SkipLog skips;
    private final long freshSeed;
    private final List<String> notices = new ArrayList<>();
    private final Set<String> damagedFiles = new LinkedHashSet<>();
    /**
     * The records that the current step has read from the log, which the disk engine merges together at the end of the
     * step.
     */
    private final List<Record> unmerged = new ArrayList<>();

    private boolean prepared;
    private StartingStore starting;

    private Identity identity;
    /** The identity's actor as encoded in record lines. Empty without an identity, which matches no line. */
    private byte[] ownActor = {};

    /** The highest level stated by any file read so far. */
    private int highestSeen = 1;

    private CleanMarker marker;
    private SyncMark synced;
    private List<Long> segments = List.of();
    private long bytesTotal;
    private long bytesDone;
    private long logBytes;
    private SnapshotReader snapshot;
    private SegmentScanner scanner;
    private SegmentScanner lastScanned;
    private int nextSegment;
    private long firstSegment;
    private long snapshotCommit;
    private long lastCommit;
    private boolean commitKnown = true;
    private long maxOwnCounter;
    private HybridTimestamp maxTimestamp = HybridTimestamp.ZERO;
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
            PurgeHorizon purged,
            long usableBytes,
            boolean lostRecords,
            List<String> notices) {}

    /** The progress after a step, see {@link StorageListener#recoveryProgress}. */
    record Progress(boolean done, String file, long bytesRead, long bytesTotal, int keys, boolean exceedsMemory) {}

    public Recovery(StoragePorts ports, StorageSettings settings) {
        this.ports = ports;
        this.disk = ports.disk();
        this.clock = ports.clock();
        this.entropy = ports.entropy();
        this.settings = settings;
        this.freshSeed = entropy.nextLong() >>> 1;
        this.skips = new SkipLog(settings.salvage());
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
        } else if (scanner != null) {
            file = scanner.name();
            boolean ended = Reading.on(file, scanner::step, STEP_BYTES);
            if (starting.store() instanceof DiskStore onDisk) {
                onDisk.mergeAll(unmerged, settings.policy());
                unmerged.clear();
            }
            if (ended) {
                endSegment();
            }
        } else if (nextSegment < segments.size()) {
            openSegment();
            file = scanner.name();
        } else {
            finish();
        }
        if (result == null) {
            starting.requireDisk();
        }
        return file;
    }

    private Progress progress(String file) {
        Store store = starting.store();
        long open = snapshot != null ? snapshot.position() : scanner != null ? scanner.position() : 0;
        boolean exceedsMemory = store != null
                && store.recordMemory().claimedMemory() > settings.memory().recordBytes();
        return new Progress(
                result != null,
                file + starting.purpose(),
                bytesDone + open + starting.copiedBytes(),
                bytesTotal + starting.bytesToCopy(),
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
        if (scanner != null) {
            scanner.close();
        }
        if (withTable != null) {
            withTable.abandon();
        }
    }

    private void prepare() throws IOException {
        // The previous process's renames and new files may still be only in the page cache. Sync them before deleting
        // anything.
        Durable.syncDirectory(disk);
        List<Long> found = new ArrayList<>();
        for (String name : disk.list()) {
            if (name.endsWith(Durable.TEMPORARY)) {
                disk.delete(name);
            } else if (WalFormat.segmentNumber(name) > 0) {
                found.add(WalFormat.segmentNumber(name));
                bytesTotal += disk.size(name);
            }
        }
        found.sort(null);
        segments = found;
        boolean hasSnapshot = disk.exists(SnapshotWriter.FILE);
        readIdentity(hasSnapshot || !found.isEmpty());
        readMarker();
        synced = SyncMark.read(disk, notices::add);
        starting = new StartingStore(ports, settings, skips, identity == null ? "" : identity.actor(), this::replay);
        if (hasSnapshot) {
            bytesTotal += disk.size(SnapshotWriter.FILE);
            snapshot = new SnapshotReader(disk, SnapshotWriter.FILE, settings, this::replay, skips);
        } else {
            beginSegments(1);
            // A table is created only after the first segment, and that segment is deleted only after a snapshot.
            if (starting.hasTables() && !segments.contains(1L)) {
                missing(1, 1);
                starting.fromAllTables();
            }
        }
    }

    private void readIdentity(boolean hasData) throws IOException {
        try {
            identity = Identity.read(disk, settings);
            if (identity != null) {
                ownActor = identity.actor().getBytes(StandardCharsets.UTF_8);
            }
            if (identity != null || !hasData) {
                return;
            }
            goPastMissing(Identity.FILE + " is missing from the data directory");
        } catch (MalformedRecordException e) {
            Damage damage = new Damage(Identity.FILE, 0, e.getMessage(), "the file was written atomically");
            skips.goPast(damage);
            skips.place(damage.toString());
        }
        if (disk.exists(Identity.FILE)) {
            damagedFiles.add(Identity.FILE);
        }
    }

    private void readMarker() throws IOException {
        try {
            marker = CleanMarker.read(disk);
        } catch (MalformedRecordException e) {
            notices.add(CleanMarker.FILE + " is corrupt (" + e.getMessage()
                    + "). The node will recover as it would after a crash. No action is needed");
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
                        snapshot == null || segments.contains(snapshot.firstSegment()));
                if (identity != null && starting.store() instanceof DiskStore onDisk) {
                    onDisk.useLevel(identity.level());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return starting.store();
    }

    private void replay(RecordLine line) {
        FastLine plain = line.plainOrNull();
        if (plain == null || !(store() instanceof MemoryStore memory && memory.putIfAbsent(plain))) {
            replay(line.record());
            return;
        }
        if (plain.timestamp() > maxTimestamp.packed()) {
            maxTimestamp = new HybridTimestamp(plain.timestamp());
        }
        maxOwnCounter = Math.max(maxOwnCounter, plain.counterOf(ownActor));
    }

    private void replay(Record record) {
        if (scanner != null && store() instanceof DiskStore) {
            unmerged.add(record);
        } else {
            store().merge(record, settings.policy());
        }
        maxTimestamp = maxTimestamp.max(record.versioned().maxTimestamp());
        if (identity != null) {
            maxOwnCounter = Math.max(maxOwnCounter, record.versioned().context().get(identity.actor()));
        }
    }

    private void endSnapshot() throws IOException {
        SnapshotReader read = snapshot;
        read.close();
        snapshot = null;
        bytesDone += read.position();
        highestSeen = Math.max(highestSeen, read.level());
        if (read.damage() != null) {
            skips.goPast(read.damage());
            damagedFiles.add(SnapshotWriter.FILE);
        }
        snapshotCommit = read.commit();
        lastCommit = snapshotCommit;
        // If the snapshot's header is unreadable, the existing segments determine where the log continues.
        commitKnown = read.firstSegment() != 0;
        beginSegments(commitKnown ? read.firstSegment() : segments.isEmpty() ? 0 : segments.get(0));
        if (segments.isEmpty()) {
            missing(firstSegment, firstSegment);
        }
        if (read.table() != 0) {
            starting.fromCheckpoint(read.table(), read.firstSegment());
        } else if (!segments.contains(read.firstSegment())) {
            starting.fromAllTables();
        }
    }

    private void beginSegments(long first) throws IOException {
        firstSegment = first;
        for (long segment : segments) {
            if (segment < first) {
                // A crash after the snapshot left this segment behind. It is not read.
                bytesTotal -= disk.size(WalFormat.segmentName(segment));
            }
        }
        segments = segments.stream().filter(segment -> segment >= first).toList();
        long expected = first;
        for (long segment : segments) {
            if (segment != expected) {
                missing(expected, segment - 1);
            }
            expected = segment + 1;
        }
    }

    private void missing(long from, long to) {
        String rest = to > from ? " through " + WalFormat.segmentName(to) + " are missing" : " is missing";
        goPastMissing(WalFormat.segmentName(from) + rest);
        commitKnown = false;
    }

    /** Refuses to start because something is missing, unless this is a salvage. */
    private void goPastMissing(String problem) {
        if (!skips.isSalvaging()) {
            throw new StorageException(Kind.CORRUPT, problem + ". " + Damage.WAYS_OUT);
        }
        skips.place(problem);
    }

    /** Describes the missing commits, from the one after {@code lastCommit} up to {@code last}. */
    private String missingCommits(long last) {
        return last == lastCommit + 1
                ? "commit " + last + " is missing"
                : "commits " + (lastCommit + 1) + " to " + last + " are missing";
    }

    private void openSegment() throws IOException {
        long segment = segments.get(nextSegment++);
        scanner = new SegmentScanner(disk, segment, commitKnown ? lastCommit + 1 : 0, settings, this::replay, skips);
    }

    private void endSegment() throws IOException {
        SegmentScanner read = scanner;
        read.close();
        scanner = null;
        bytesDone += read.position();
        logBytes += read.position();
        highestSeen = Math.max(highestSeen, read.level());
        if (nextSegment < segments.size()) {
            read.prove("the file was fully synced to disk");
        } else if (read.segment() == firstSegment && firstSegment > 1 && !read.headerRead()) {
            read.prove("the file's header was synced to disk");
        }
        checkFollows(read);
        Damage damage = read.damage();
        if (damage != null && skips.isSalvaging()) {
            damagedFiles.add(read.name());
            commitKnown = false;
        } else if (damage != null && damage.isCorruption()) {
            throw damage.refusal();
        }
        lastCommit = Math.max(lastCommit, read.lastCommit());
        lastScanned = read;
    }

    /**
     * Checks that a segment continues the log. Commit numbers have no gaps, so a gap means that the previous file lost
     * its end.
     */
    private void checkFollows(SegmentScanner read) {
        if (!commitKnown || !read.headerRead() || read.firstCommit() == lastCommit + 1) {
            return;
        }
        String before = lastScanned != null ? lastScanned.name() : firstSegment > 1 ? SnapshotWriter.FILE : read.name();
        Damage damage = new Damage(
                before,
                lastScanned != null ? lastScanned.position() : bytesDone - read.position(),
                read.firstCommit() > lastCommit
                        ? missingCommits(read.firstCommit() - 1)
                                + (lastScanned != null ? " from the end of the file" : "")
                        : "the file ends with commit " + lastCommit + ", but the log resumes at " + read.firstCommit(),
                "the log continues in " + read.name() + " with commit " + read.firstCommit());
        skips.goPast(damage);
        skips.place(damage.toString());
        damagedFiles.add(before);
    }

    /**
     * Checks the end of the log against the clean shutdown marker. The marker is written once the whole log is durable,
     * so it proves the last batch just as a later batch proves an earlier one.
     */
    private void checkAgainstMarker() {
        if (marker == null || marker.lastCommit() <= lastCommit) {
            return;
        }
        String proof = CleanMarker.FILE + " says that commit " + marker.lastCommit() + " was on disk at shutdown";
        String lost = missingCommits(marker.lastCommit());
        if (lastScanned == null) {
            goPastMissing(WalFormat.segmentName(firstSegment) + " does not exist, so " + lost);
        } else {
            Damage found = lastScanned.damage();
            Damage damage = found != null
                    ? found.provenBy(proof)
                    : new Damage(lastScanned.name(), lastScanned.position(), lost + " from the end of the file", proof);
            skips.goPast(damage);
            skips.place(found != null ? damage + ", so " + lost : damage.toString());
            damagedFiles.add(lastScanned.name());
        }
        // Skip the lost commit numbers, so that recovery after another crash does not find fewer commits than the
        // marker states.
        lastCommit = marker.lastCommit();
    }

    /**
     * Records a loss if the log ends before a commit that had been synced, which no power failure can cause. What is left
     * is an earlier state of the node, so it can start as on old files.
     *
     * @return whether the log ends too early
     */
    private boolean recordLostEnd() throws IOException {
        if (synced.commit() <= lastCommit) {
            return false;
        }
        notices.add("The write-ahead log ends too early: " + missingCommits(synced.commit()) + " after "
                + (lastScanned == null ? "its start" : "byte " + lastScanned.goodEnd() + " of " + lastScanned.name())
                + ", so this node has lost acknowledged writes. Check its disk. The node will copy the writes from other"
                + " replicas; if there are none, only a backup can restore them");
        LossMark.write(disk, clock.wallMillis());
        synced.withCommit(0).write(disk);
        return true;
    }

    private void finish() throws IOException {
        checkAgainstMarker();
        starting.prepareCommit();
        if (starting.store() instanceof DiskStore onDisk) {
            maxTimestamp = maxTimestamp.max(onDisk.maxTimestamp());
            maxOwnCounter = Math.max(maxOwnCounter, onDisk.actorCounter());
        }
        boolean salvaged = !skips.isEmpty() || !damagedFiles.isEmpty();
        boolean torn = lastScanned != null && lastScanned.damage() != null;
        boolean lostEnd = recordLostEnd();
        boolean clean = !torn
                && !lostEnd
                && !skips.isSalvaging()
                && marker != null
                && identity != null
                && marker.actor().equals(identity.actor())
                && marker.lastCommit() == lastCommit
                && marker.counter() >= maxOwnCounter;
        Identity now = clean ? identity : renewed();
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
                ? salvage.rewrite(store(), lastSegment(), lastCommit, notices::add)
                : repairTail(now.level(), clean, lostEnd);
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
                clean ? marker.counter() : 0,
                rewritten ? writer.lastCommit() : snapshotCommit,
                rewritten ? 0 : logBytes,
                maxTimestamp,
                PromiseFloor.recover(disk, clock, synced.floorMillis(), notices::add),
                PurgeFiles.recover(disk, horizonWithoutFile(now.level()), notices::add),
                SegmentWriter.usableBytes(disk),
                LossMark.exists(disk),
                notices);
    }

    /** Below the level that introduced the file, its absence is no loss. */
    private PurgeHorizon horizonWithoutFile(int level) {
        boolean hasCopy = level >= Level.RETRYABLE_WRITES.number() && !synced.equals(SyncMark.NONE);
        return hasCopy ? synced.purged() : new PurgeHorizon(newSinceMillis(), 0, 0);
    }

    /**
     * Returns {@link PurgeHorizon#sinceMillis} for a directory without that value. It allows for skew, because the
     * first write may be stamped by a clock that is behind.
     */
    private long newSinceMillis() {
        return lastCommit == 0 ? Math.max(0, clock.wallMillis() - settings.maxSkewMillis()) : 0;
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
            if (identity == null || salvaged || starting.number() == 0) {
                throw e;
            }
        }
    }

    private Identity renewed() {
        String actor = Identity.freshActor(settings.nodeId(), entropy);
        return identity != null ? identity.withActor(actor) : Identity.of(settings, actor, highestSeen);
    }

    private SegmentWriter repairTail(int level, boolean clean, boolean lostEnd) throws IOException {
        TailRepair repair = new TailRepair(disk, clock, settings, level, lostEnd);
        SegmentWriter writer =
                lastScanned == null ? repair.create(1, lastCommit) : repair.repair(lastScanned, lastCommit, clean);
        notices.addAll(repair.notices());
        ObsoleteFiles.deleteSegmentsBefore(disk, firstSegment, notices::add);
        return writer;
    }

    private long lastSegment() {
        return segments.isEmpty() ? firstSegment : segments.get(segments.size() - 1);
    }
}

package io.kvorum.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.KvorumException;
import io.kvorum.node.SnapshotService;
import io.kvorum.storage.engine.Appended;
import io.kvorum.storage.engine.StorageEngine;
import io.kvorum.storage.snapshot.SnapshotResult;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.storage.table.StoredRecord;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualBackground;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.SimTables;
import io.kvorum.version.Attributes;
import io.kvorum.version.Build;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Level;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.Window;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Runs a real {@link StorageEngine} on a {@link FaultyDisk}, on one thread and on virtual time. It records writes and their outcomes in
 * a {@link Journal}, against which tests check the recovered state after a crash.
 */
public final class StorageRig implements StorageListener {
    /** The log's preallocated space: enough for a few small batches, and more than one disk block. */
    private static final int PREALLOCATED_BYTES = 600;

    private static final MemorySettings UNLIMITED = new MemorySettings(Long.MAX_VALUE, 0, 0);

    public final FaultyDisk disk;
    public final StorageSettings settings;
    public final Journal journal;
    public final ManualClock clock = new ManualClock();
    public final ManualScheduler scheduler = new ManualScheduler(clock);
    public final ManualBackground background = new ManualBackground();

    /** The engine's messages for the operator. */
    public final List<String> notices = new ArrayList<>();

    public final List<String> damageReports = new ArrayList<>();

    /** The number of records in each group commit. */
    public final List<Integer> batches = new ArrayList<>();

    public SimTables tables;
    public StoragePorts ports;

    /** The engine, which is set once it has opened. See {@link #isOpened}. */
    public StorageEngine engine;

    Throwable openFailure;

    /** The fatal error that the engine has reported, if any. */
    public Throwable fatal;

    public int scrubs;
    public int scrubErrors;
    /** An error to inject after each group commit, or null to inject none. */
    public Error injectedCommitError;

    private StorageRig(FaultyDisk disk, StorageSettings settings, Journal journal) {
        this.disk = disk;
        this.settings = settings;
        this.journal = journal;
    }

    /** Returns the default settings: small segments and batches, no disk reserve, and one fsync per commit. */
    public static StorageSettings settings() {
        return with(FsyncPolicy.ALWAYS, 1 << 20, 0, false);
    }

    public static StorageSettings salvaging() {
        return with(FsyncPolicy.ALWAYS, 1 << 20, 0, true);
    }

    public static StorageSettings with(FsyncPolicy fsync, long segmentBytes, long reserve, boolean salvage) {
        return with(ConflictPolicy.LWW, fsync, segmentBytes, reserve, salvage);
    }

    public static StorageSettings with(
            ConflictPolicy policy, FsyncPolicy fsync, long segmentBytes, long reserve, boolean salvage) {
        return settings(policy, fsync, segmentBytes, PREALLOCATED_BYTES, reserve, UNLIMITED, salvage);
    }

    private static StorageSettings settings(
            ConflictPolicy policy,
            FsyncPolicy fsync,
            long segmentBytes,
            int space,
            long reserve,
            MemorySettings memory,
            boolean salvage) {
        return new StorageSettings(
                "node1",
                "kvorum",
                new Build("0.1.0", Level.OLDEST.number() + 1),
                () -> policy,
                fsync,
                100,
                segmentBytes,
                space,
                16,
                1 << 16,
                4,
                10_000,
                reserve,
                memory,
                salvage,
                true,
                EngineType.MEMORY);
    }

    /** Returns settings that preallocate space for many batches, so that most commits are overwrites. */
    public static StorageSettings withLargePreallocation() {
        return settings(ConflictPolicy.LWW, FsyncPolicy.ALWAYS, 2_500, 1_500, 0, UNLIMITED, false);
    }

    /** Returns settings with memory limits, in bytes, for the records and for the queue of pending writes. */
    public static StorageSettings withMemoryLimits(long records, long queue) {
        return with(new MemorySettings(records, queue, 0));
    }

    public static StorageSettings with(MemorySettings memory) {
        return settings(ConflictPolicy.LWW, FsyncPolicy.ALWAYS, 1 << 20, PREALLOCATED_BYTES, 0, memory, false);
    }

    /** Returns the disk's files without the log's preallocated space. */
    public static Map<String, byte[]> withoutPreallocation(FaultyDisk disk) {
        Map<String, byte[]> files = new TreeMap<>(disk.files());
        files.replaceAll((name, content) -> StorageParsers.withoutSpace(content));
        return files;
    }

    /** Starts an engine, and runs until it has opened or failed to open. */
    public static StorageRig start(FaultyDisk disk, StorageSettings settings, Journal journal) {
        return start(disk, settings, journal, row -> false);
    }

    /** Starts an engine in whose existing tables the matching rows are unreadable. */
    public static StorageRig start(
            FaultyDisk disk, StorageSettings settings, Journal journal, Predicate<byte[]> damaged) {
        StorageRig rig = new StorageRig(disk, settings, journal);
        long incarnation = journal.nextLife();
        rig.tables = new SimTables(disk, new Random(incarnation)).withDamaged(damaged);
        if (disk.isOverwritable()) {
            disk.enableOverwrites(rig.background);
        }
        rig.ports = new StoragePorts(
                disk,
                rig.background,
                rig.clock,
                rig.scheduler,
                new SeededEntropy(incarnation),
                rig.tables,
                rig.background);
        StorageEngine.open(rig.ports, settings, rig, rig::opened, failure -> rig.openFailure = failure);
        rig.runUntilIdle();
        return rig;
    }

    /** Urgent snapshots are taken as in a node. No interval ever elapses: a test calls {@link #snapshot} instead. */
    private void opened(StorageEngine opened) {
        engine = opened;
        SnapshotService snapshots = new SnapshotService(
                Future::succeededFuture,
                () -> Future.future(taken -> engine.snapshots().takeIfUrgent(taken::complete, taken::fail)),
                scheduler,
                this);
        engine.snapshots().onUrgent(() -> scheduler.after(0, snapshots::takeUrgent));
    }

    public static StorageRig start(FaultyDisk disk) {
        return start(disk, settings(), new Journal()).assertOpened();
    }

    /** Starts an engine on the given disk, with the same settings and journal. */
    public StorageRig restart(FaultyDisk next) {
        return start(next, settings, journal);
    }

    /** Restarts on a new disk with the given files, after replacing the content of one. */
    public StorageRig restartWith(Map<String, byte[]> files, String name, byte[] content) {
        Map<String, byte[]> changed = new TreeMap<>(files);
        changed.put(name, content);
        return restart(FaultyDisk.withFiles(changed));
    }

    /** Whether the engine opened successfully. */
    public boolean isOpened() {
        return engine != null;
    }

    public boolean hasFatalError() {
        return fatal != null;
    }

    public void assertNoFatalError() {
        assertThat(fatal).as("the engine's fatal error").isNull();
    }

    /** Asserts that the engine has opened. */
    public StorageRig assertOpened() {
        assertThat(openFailure).as("what kept the store from opening").isNull();
        assertThat(engine).isNotNull();
        return this;
    }

    /** Asserts that the engine refused to open, and returns the reason. */
    public StorageException assertOpenRefused() {
        assertThat(engine).as("a store that should not have opened").isNull();
        assertThat(openFailure).isInstanceOf(StorageException.class);
        return (StorageException) openFailure;
    }

    /** Runs background work and due timers until none is left. The clock does not advance. */
    public void runUntilIdle() {
        boolean busy = true;
        while (busy) {
            busy = background.runOne() || scheduler.runOne();
        }
    }

    /** Starts a write without a TTL, and does not record it in the journal. */
    public Appended write(String key, Value valueOrNull, ContextToken contextOrNull) {
        return engine.appender().write(key, valueOrNull, contextOrNull, Attributes.NONE, null, Window.ANY);
    }

    /** Starts a write and records it in the journal. A null value deletes the key. */
    public Appended append(String key, String value) {
        return append(key, value, null);
    }

    public Appended append(String key, String value, ContextToken context) {
        Appended appended = write(key, value == null ? null : Value.text(value), context);
        journal.minted(
                appended.record(),
                appended.record().versioned().siblings().get(0).dot());
        journalOutcome(appended);
        return appended;
    }

    /** Returns the engine's record of the key, or null if it has none. */
    public Record storedRecord(String key) {
        return storedRecord(engine, key);
    }

    public static Record storedRecord(StorageEngine engine, String key) {
        StoredRecord found = engine.find(key);
        return found == null ? null : found.record();
    }

    /** Starts a write with the context of the current record, so that it supersedes all siblings. */
    public Appended appendWithCurrentContext(String key, String value) {
        Record held = storedRecord(key);
        return append(key, value, held == null ? null : ContextToken.of(held.versioned()));
    }

    /** Starts to merge a record from another replica. */
    public Appended merge(Record incoming) {
        Appended appended = engine.appender().merge(incoming);
        if (appended.sequence() != 0) {
            journal.appended(appended.record());
            journalOutcome(appended);
        }
        return appended;
    }

    /** Writes the value, or deletes the key if it is null, and runs all due work. The future succeeds if the write is acknowledged. */
    public Future<Void> put(String key, String value) {
        try {
            Appended appended = append(key, value);
            Future<Void> durable = whenDurable(engine, appended.sequence());
            runUntilIdle();
            return durable;
        } catch (KvorumException e) {
            runUntilIdle();
            return Future.failedFuture(e);
        }
    }

    /** Returns the key's first value as text, or null if it has none. */
    public String value(String key) {
        Record record = storedRecord(key);
        return record == null || record.versioned().values().isEmpty()
                ? null
                : record.versioned().values().get(0).value().asText();
    }

    /** Raises the directory to the next level, and runs all due work. */
    public Future<Void> raiseLevel() {
        Promise<Void> raised = Promise.promise();
        int to = engine.metadata().level() < Level.OLDEST.number()
                ? Level.OLDEST.number()
                : settings.build().highest();
        engine.metadata().raise(to, failure -> raised.handle(outcomeOf(failure)));
        raised.future().onSuccess(unused -> journal.raised(to));
        runUntilIdle();
        return raised.future();
    }

    /** Requests a snapshot, and runs all due work. */
    public Future<SnapshotResult> snapshot() {
        Promise<SnapshotResult> snapshot = Promise.promise();
        engine.snapshots().take(snapshot::complete, snapshot::fail);
        runUntilIdle();
        return snapshot.future();
    }

    /** Closes the engine, which takes less than a second of virtual time. The future succeeds if the shutdown is clean. */
    public Future<Void> close() {
        Promise<Void> closed = Promise.promise();
        engine.close(failure -> closed.handle(outcomeOf(failure)));
        runUntilIdle();
        // An earlier snapshot may be pausing between two steps.
        clock.advanceMillis(1_000);
        runUntilIdle();
        return closed.future();
    }

    private void journalOutcome(Appended appended) {
        engine.appender()
                .whenDurable(
                        appended.sequence(),
                        () -> journal.settled(appended.record(), Future.succeededFuture()),
                        failure -> journal.settled(appended.record(), Future.failedFuture(failure)));
    }

    /** Returns a future that completes when the append is durable or has failed. */
    public static Future<Void> whenDurable(StorageEngine engine, long sequence) {
        Promise<Void> durable = Promise.promise();
        engine.appender().whenDurable(sequence, durable::complete, durable::fail);
        return durable.future();
    }

    /** Converts the argument of an engine callback into an explicit success or failure. */
    public static Future<Void> outcomeOf(Throwable failureOrNull) {
        return failureOrNull == null ? Future.succeededFuture() : Future.failedFuture(failureOrNull);
    }

    @Override
    public void batchCommitted(int records, long bytes, long fsyncNanos) {
        batches.add(records);
        if (injectedCommitError != null) {
            throw injectedCommitError;
        }
    }

    @Override
    public void fatal(Throwable cause) {
        fatal = cause;
    }

    @Override
    public void recoveryProgress(String file, long bytesRead, long bytesTotal, int keys) {
        assertThat(bytesRead).isLessThanOrEqualTo(bytesTotal);
    }

    @Override
    public void notice(String message) {
        notices.add(message);
    }

    @Override
    public void tableDamaged(String message) {
        damageReports.add(message);
    }

    @Override
    public void skewRefused() {}

    @Override
    public void snapshotTaken() {}

    @Override
    public void scrubFoundDamage() {
        scrubErrors++;
    }

    @Override
    public void scrubCompleted() {
        scrubs++;
    }
}

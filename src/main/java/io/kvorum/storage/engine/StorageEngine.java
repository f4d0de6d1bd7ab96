package io.kvorum.storage.engine;

import io.kvorum.port.DirectoryReplacedException;
import io.kvorum.storage.StorageListener;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.disk.DiskStore;
import io.kvorum.storage.metadata.CleanMarker;
import io.kvorum.storage.quota.QuotaKeeper;
import io.kvorum.storage.recovery.Opening;
import io.kvorum.storage.recovery.Recovery;
import io.kvorum.storage.space.HealingCopies;
import io.kvorum.storage.space.SpaceGuard;
import io.kvorum.storage.space.TableGuard;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.table.StoredRecord;
import io.kvorum.storage.wal.Batch;
import io.kvorum.storage.wal.SegmentWriter;
import io.kvorum.storage.wal.Wal;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridClock;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * One node's durable map. This class opens the store, connects its parts and closes it; callers use the part that they
 * need.
 *
 * <ul>
 *   <li>{@link Appender} is the write path, and the place to start reading.
 *   <li>{@link DurableAcceptor} stores Paxos promises and accepted values.
 *   <li>{@link Store} and {@link Lists} serve reads, which see only durable state.
 *   <li>{@link Snapshots} keeps the log short.
 *   <li>{@link FileScrub} finds damaged files, and rewrites them.
 *   <li>{@link Capacity} and {@link QuotaKeeper} account for memory and disk space.
 *   <li>{@link Metadata} changes the small files beside the log.
 * </ul>
 *
 * <p>The engine is used on the store's thread, which also runs all callbacks. Any thread may obtain a part, and call
 * those of its methods that say so.
 */
public final class StorageEngine {
    private final EngineState state = new EngineState();
    private final StorageListener listener;
    private final Store store;
    private final Wal wal;
    private final Minter minter;
    private final HybridClock hybridClock;
    private final SpaceGuard space;
    private final HealingCopies copies;
    /** Null if the records are in memory. */
    private final TableGuard table;

    private final Appender appender;
    private final DurableAcceptor acceptor;
    private final UnsyncedPromises unsynced;
    private final Lists lists;
    private final Snapshots snapshots;
    private final FileScrub scrub;
    private final Capacity capacity;
    private final QuotaKeeper quotas;
    private final Metadata metadata;
    private final DirectoryGuard directory;
    private final Closing closing;

    private StorageEngine(
            StoragePorts ports, StorageSettings settings, StorageListener listener, Recovery.Recovered recovered) {
        this.listener = listener;
        this.store = recovered.store();
        SegmentWriter writer = recovered.writer();
        this.table = store instanceof DiskStore onDisk
                ? new TableGuard(onDisk, ports, settings.diskReserveBytes(), listener, this::fail)
                : null;
        LongSupplier reserve = () -> settings.diskReserveBytes() + (table == null ? 0 : table.workingBytes());
        this.copies = new HealingCopies(ports, recovered.copyBytes(), listener::notice);
        this.space = new SpaceGuard(
                ports.disk(),
                ports.background(),
                ports.scheduler(),
                () -> copies.reduce(reserve.getAsLong()),
                recovered.usableBytes());
        this.wal = new Wal(ports.background(), ports.scheduler(), settings, writer, space::sampled, new WalOwner());
        this.minter = new Minter(settings.nodeId(), ports.clock(), ports.entropy(), listener, recovered);
        this.hybridClock = new HybridClock(ports.clock()::wallMillis, settings.maxSkewMillis());
        hybridClock.observe(recovered.maxTimestamp());
        this.lists = new Lists(ports.scheduler());
        this.metadata = new Metadata(ports, settings.build(), listener, recovered, state, wal, space, table);
        this.directory = new DirectoryGuard(ports, state, listener::notice);
        DirectoryCopy copy = new DirectoryCopy(ports, settings, store, metadata, writer.segment());
        this.closing = new Closing(ports.disk(), ports.background(), writer, copy, listener::notice);
        this.snapshots = new Snapshots(ports, settings, listener, recovered, state, wal, space);
        this.scrub =
                new FileScrub(ports, settings, listener, recovered, state, wal, snapshots, metadata, directory, table);
        this.quotas = table == null
                ? new QuotaKeeper(store, ports, settings.memory()::capacityFor, state::isOpen, () -> {})
                : new QuotaKeeper(store, ports, counter -> capacityOnDisk(), state::isOpen, table::flush);
        MemoryLimit memoryLimit =
                new MemoryLimit(settings.memory(), store.recordMemory(), ports.scheduler(), state::isOpen);
        HeldBackKeys heldBackKeys =
                new HeldBackKeys(() -> store.size() - store.liveKeys(), ports.clock(), listener::notice);
        RecordLimits limits = new RecordLimits(
                settings,
                listener,
                ports.clock(),
                hybridClock,
                memoryLimit,
                new MemoryReserve(settings.memory().recordBytes(), store),
                heldBackKeys);
        this.capacity = new Capacity(
                settings,
                store,
                wal,
                heldBackKeys,
                new Capacity.Guards(limits, memoryLimit, space, table, snapshots, quotas, directory));
        this.unsynced = new UnsyncedPromises(metadata.promiseHorizon(), ports.clock());
        WriteParts parts = new WriteParts(state, store, minter, limits, capacity, metadata.promiseFloor(), unsynced);
        this.appender = new Appender(settings, wal, hybridClock, parts);
        this.acceptor = new DurableAcceptor(parts, appender, ports.scheduler(), settings.fsync());
        start(reserve);
    }

    private void start(LongSupplier reserve) {
        copies.start(() -> capacity.wantedDiskBytes(reserve.getAsLong()), space::sampled);
        if (table != null) {
            table.start();
            table.useLevel(metadata.level());
        }
    }

    /** The sum is a double, because a disk of unknown size reports the largest number. */
    private long capacityOnDisk() {
        return (long) ((double) table.capacityBytes() + copies.bytes());
    }

    private void fail(Throwable cause) {
        wal.fail(cause);
    }

    /**
     * Recovers a data directory and opens it.
     *
     * @param opened receives the engine, ready to serve
     * @param failed receives a {@code StorageException} if the directory cannot be used
     */
    public static void open(
            StoragePorts ports,
            StorageSettings settings,
            StorageListener listener,
            Consumer<StorageEngine> opened,
            Consumer<Throwable> failed) {
        Recovery recovery = new Recovery(ports, settings);
        new Opening(ports.background(), recovery, listener, failed)
                .run(recovered -> opened.accept(new StorageEngine(ports, settings, listener, recovered)));
    }

    public Appender appender() {
        return appender;
    }

    public DurableAcceptor acceptor() {
        return acceptor;
    }

    public UnsyncedPromises unsyncedPromises() {
        return unsynced;
    }

    /** The durable state, for reading only: every change must go through the engine. */
    public Store store() {
        return store;
    }

    public Lists lists() {
        return lists;
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    public FileScrub scrub() {
        return scrub;
    }

    public Capacity capacity() {
        return capacity;
    }

    public HealingCopies healingCopies() {
        return copies;
    }

    public QuotaKeeper quotas() {
        return quotas;
    }

    public Metadata metadata() {
        return metadata;
    }

    /** The durable state of a key, or null if the store has no record of it. */
    public StoredRecord find(String key) {
        return store.find(key);
    }

    /**
     * Removes a key's record if the key has no pending write and the record still has this digest, and returns whether
     * it did. The removal is not logged, so a restart after a crash may bring the record back. That is harmless for a
     * record that other nodes keep; a caller that needs more uses {@link Snapshots#removalsAreDurable}.
     */
    public boolean remove(String key, RecordDigest digest) {
        boolean removed = state.isOpen() && !appender.awaitsCommit(key) && store.remove(key, digest);
        if (removed) {
            unsynced.remove(key);
        }
        snapshots.storeChanged();
        return removed;
    }

    /**
     * Like {@link #remove}, for records that the caller has just read from the store, and that have no pending write.
     *
     * @throws io.kvorum.failure.KvorumException if nothing was removed: NOT_READY, or DISK_FULL or OVERLOADED while the
     *     table would refuse a write
     */
    public void removeAll(List<Record> records) {
        state.requireOpen();
        if (table != null) {
            table.requireRoom();
        }
        store.removeAll(records);
        snapshots.storeChanged();
    }

    /** Mints a dot for a value that this node proposes in a Paxos round. */
    public Dot mintDot() {
        state.requireOpen();
        return minter.mint();
    }

    /** The actor under which this node currently mints dots. */
    public String actor() {
        return minter.actor();
    }

    /**
     * Switches to a new actor, because other nodes may hold dots of the current actor that this store does not
     * remember.
     */
    public void renewActor() {
        minter.renewActor();
    }

    /** The time on the store's hybrid clock, in milliseconds since 1970. */
    public long nowMillis() {
        return hybridClock.millis();
    }

    /** The number of the last group commit, or 0 before the first. */
    public long lastCommit() {
        return wal.lastCommit();
    }

    /**
     * Stops accepting writes, makes pending writes durable, takes a snapshot, and writes the clean shutdown marker.
     * Reads keep working. The caller closes the disk, and releases its lock, afterwards.
     *
     * @param done receives null, or the reason why the next start must recover as after a crash
     */
    public void close(Consumer<Throwable> done) {
        if (!closing.join(done)) {
            return;
        }
        acceptor.stop();
        state.stop();
        space.stop();
        copies.stop();
        if (table != null) {
            table.stop();
        }
        wal.whenIdle(() -> {
            if (state.fatal() != null) {
                closeFiles();
            } else {
                snapshots.begin(result -> scrub.beforeClosing(!result.skipped(), this::closeFiles), cause -> {
                    if (!(cause instanceof DirectoryReplacedException)) {
                        listener.notice("The snapshot at shutdown failed, so the next start will replay the"
                                + " write-ahead log. Cause: "
                                + (cause.getMessage() == null ? cause : cause.getMessage()));
                    }
                    scrub.beforeClosing(false, this::closeFiles);
                });
            }
        });
    }

    private void closeFiles() {
        if (state.fatal() == null) {
            unsynced.stop(this::closeLog);
        } else {
            closeLog();
        }
    }

    private void closeLog() {
        wal.stop();
        if (state.fatal() != null) {
            closing.closeAfterFailure(state.fatal());
            return;
        }
        String actor = minter.actor();
        closing.closeCleanly(
                metadata.identity().withActor(actor), new CleanMarker(actor, minter.counter(), wal.lastCommit()));
    }

    /** Passes the outcome of each group commit on to the parts of the engine. */
    private final class WalOwner implements Wal.Owner {
        @Override
        public void committed(Batch batch, SegmentWriter.Written written) {
            appender.committed(batch);
            space.batchWritten(written.usableBytes());
            snapshots.logged(written.bytes());
            snapshots.storeChanged();
            listener.batchCommitted(batch.records().size(), written.bytes(), written.fsyncNanos());
        }

        @Override
        public void dropped(IOException cause) {
            appender.dropPending();
            // Peers may hold the dots that were just dropped. Under the same actor, the next context written here would
            // cover those dots, and a merge would treat their values as overwritten.
            minter.renewActor();
            if (cause instanceof DirectoryReplacedException) {
                directory.foundReplaced();
            } else {
                space.full();
                listener.notice(cause.getMessage() + ". The node will reject writes until space is freed");
            }
        }

        @Override
        public void failed(Throwable cause) {
            appender.dropPending();
            state.fail(cause);
            snapshots.stop(cause);
            listener.fatal(table == null ? cause : table.damage().explain(cause));
        }

        @Override
        public void callbackFailed(RuntimeException cause) {
            listener.notice("Internal error in a write's completion callback: " + cause);
        }
    }
}

package io.kvorum.storage.engine;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Background;
import io.kvorum.port.Disk;
import io.kvorum.port.DiskFullException;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.Step;
import io.kvorum.request.Directory;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageListener;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.disk.DiskStore;
import io.kvorum.storage.journal.Journal;
import io.kvorum.storage.metadata.CleanMarker;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.storage.metadata.PromiseFloor;
import io.kvorum.storage.metadata.PurgeFiles;
import io.kvorum.storage.metadata.SetAsideFiles;
import io.kvorum.storage.metadata.SmallFiles;
import io.kvorum.storage.quota.Quota;
import io.kvorum.storage.quota.QuotaKeeper;
import io.kvorum.storage.quota.QuotaUsage;
import io.kvorum.storage.quota.Quotas;
import io.kvorum.storage.recovery.Opening;
import io.kvorum.storage.recovery.Recovery;
import io.kvorum.storage.snapshot.SnapshotResult;
import io.kvorum.storage.snapshot.SnapshotRun;
import io.kvorum.storage.space.SpaceGuard;
import io.kvorum.storage.space.TableGuard;
import io.kvorum.storage.table.Expired;
import io.kvorum.storage.table.KeyPage;
import io.kvorum.storage.table.Prefetcher;
import io.kvorum.storage.table.RecordMemory;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.table.StoredRecord;
import io.kvorum.storage.table.Walk;
import io.kvorum.storage.wal.Batch;
import io.kvorum.storage.wal.SegmentWriter;
import io.kvorum.storage.wal.Wal;
import io.kvorum.version.Acceptor;
import io.kvorum.version.Attributes;
import io.kvorum.version.Build;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridClock;
import io.kvorum.version.Level;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Value;
import io.kvorum.version.Window;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One node's durable map. Used on its owner's loop, where all callbacks come, but for the methods that say otherwise.
 *
 * <p>A write is computed against the newest state, pending ones included, and becomes part of the durable state when its
 * group commit landed. Reads and snapshots see durable state only, so a group commit that fails has nothing to undo.
 */
public final class StorageEngine {
    /** Room is short when the records could not grow by this part of their size. */
    private static final int HEADROOM_PART = 4;

    private final StorageSettings settings;
    private final StorageListener listener;
    private final Store store;
    private final RecordMemory memory;
    private final Wal wal;
    private final Minter minter;
    private final HybridClock time;
    private final SpaceGuard space;
    /** Null while the records are in memory. */
    private final TableGuard table;

    private final Appender appender;
    private final QuotaKeeper quotas;
    private final boolean lostRecords;
    private final Lists lists;
    private final SmallFiles files;
    private final PromiseFloor promiseFloor;
    private final Closing closing;
    private final PurgeFiles purgeFiles;
    private final SetAsideFiles setAsideFiles;
    private Consumer<List<Record>> beforeCommit = records -> {};
    private List<String> downMembers = List.of();
    /** As it is on disk, or on its way there. */
    private Identity identity;

    private final Snapshots snapshots;
    private final UrgentSnapshots urgentSnapshots;
    private boolean stopping;
    /** Why the disk cannot be trusted any more, null while it can. */
    private Throwable fatal;

    private StorageEngine(
            StoragePorts ports, StorageSettings settings, StorageListener listener, Recovery.Recovered recovered) {
        Disk disk = ports.disk();
        Background background = ports.background();
        Scheduler scheduler = ports.scheduler();
        this.settings = settings;
        this.listener = listener;
        this.store = recovered.store();
        this.memory = store.recordMemory();
        SegmentWriter writer = recovered.writer();
        this.table = store instanceof DiskStore onDisk
                ? new TableGuard(onDisk, ports, settings.diskReserveBytes(), this::fail)
                : null;
        this.space = new SpaceGuard(disk, background, scheduler, this::reserveBytes, recovered.usableBytes());
        this.wal = new Wal(background, scheduler, settings, writer, space::sampled, new WalOwner());
        this.minter = new Minter(
                settings.nodeId(), ports.entropy(), recovered.identity().actor(), recovered.counter());
        this.identity = recovered.identity();
        this.time = new HybridClock(ports.clock()::wallMillis, settings.maxSkewMillis());
        this.time.observe(recovered.maxTimestamp());
        this.lists = new Lists(scheduler);
        this.files = new SmallFiles(disk, background, wal::fail);
        this.promiseFloor = new PromiseFloor(files, recovered.promiseFloorMillis());
        this.purgeFiles = new PurgeFiles(files, promiseFloor, recovered.purged());
        this.setAsideFiles = new SetAsideFiles(ports, files, listener::notice);
        this.closing = new Closing(disk, background, writer);
        this.snapshots = new Snapshots(
                settings,
                wal,
                space::lacksRoomFor,
                listener,
                recovered,
                () -> new SnapshotRun(ports, settings, store, wal, listener::notice));
        this.urgentSnapshots = new UrgentSnapshots(snapshots, scheduler, listener, this::isOpen);
        Appender.Guards guards = new Appender.Guards(
                new RecordLimits(settings, listener, ports.clock()),
                space,
                table,
                promiseFloor,
                snapshots::memoryHeldBack);
        this.appender = new Appender(settings, listener, store, wal, minter, time, guards);
        this.quotas = table == null
                ? new QuotaKeeper(store, ports, settings.memory()::capacityFor, this::isOpen, () -> {})
                : new QuotaKeeper(store, ports, counter -> table.capacityBytes(), this::isOpen, table::flush);
        this.lostRecords = recovered.lostRecords();
        if (table != null) {
            table.start();
            table.useLevel(identity.level());
        }
    }

    private void fail(Throwable cause) {
        wal.fail(cause);
    }

    private long reserveBytes() {
        return settings.diskReserveBytes() + (table == null ? 0 : table.workingBytes());
    }

    /**
     * Recovers a data directory and opens it.
     *
     * @param opened gets the store, ready to serve
     * @param failed gets a {@link StorageException} when the directory cannot be used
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

    /** {@link #write(String, Value, ContextToken, Attributes, Expiry)} of a plain value, which lasts. */
    public Appended write(String key, Value valueOrNull, ContextToken contextOrNull) {
        return write(key, valueOrNull, contextOrNull, Attributes.NONE, null);
    }

    /**
     * Writes a value once more that ends at another time.
     *
     * <p>A write that others make at the same moment must win, wherever it is minted: it brings a new value, and this one an old. So the
     * timestamp is older than any write that may be under way: that of the value, unless that is so old that tombstones of its time may go
     * soon. And a value that was replaced meanwhile stays replaced, as if this had come just before.
     *
     * @param repeated the write that brought the value
     * @param context what was seen of the key with it
     */
    public Appended changeExpiry(
            String key, Value value, Attributes attributes, Dot repeated, ContextToken context, Expiry expiry) {
        requireOpen();
        return explainingRefusal(() -> appender.changeExpiry(key, value, attributes, repeated, context, expiry));
    }

    /**
     * Writes as a replica of the key: mints a dot and a timestamp on top of the newest state and appends the result.
     *
     * @param valueOrNull null writes a tombstone
     * @param contextOrNull what the client had seen, null when it did not say
     * @param attributes what stands beside the value
     * @param expiryOrNull when the value ends, null when the client did not say: then it lasts
     * @throws KvorumException when it was refused and nothing was appended: DISK_FULL, MEMORY_FULL, OVERLOADED,
     *     TOO_MANY_SIBLINGS, CLOCK_SKEW, TOO_LARGE, NOT_READY, KEY_RESERVED
     */
    public Appended write(
            String key, Value valueOrNull, ContextToken contextOrNull, Attributes attributes, Expiry expiryOrNull) {
        return write(key, valueOrNull, contextOrNull, attributes, expiryOrNull, Window.ANY);
    }

    /** The same with a timestamp inside the window, or else ID_TOO_OLD. An exact window yields the newest state if that is later. */
    public Appended write(
            String key,
            Value valueOrNull,
            ContextToken contextOrNull,
            Attributes attributes,
            Expiry expiryOrNull,
            Window window) {
        requireOpen();
        return explainingRefusal(
                () -> appender.write(key, valueOrNull, contextOrNull, attributes, expiryOrNull, window));
    }

    /**
     * Takes in what another node gives up or has kept for this one; as {@link #merge}, but whatever the timestamp says: that
     * clock was wrong when the record was written, and without it this node would never hold what it should. No promise keeps it
     * out either: nobody is acknowledged anything for it.
     */
    public Appended receive(Record incoming) {
        requireOpen();
        return appender.merge(incoming, true, identity.level());
    }

    /**
     * Joins a record from another replica into the newest state. When nothing changes nothing is appended, and the
     * sequence is that of the pending write that holds the state.
     *
     * @param incoming its checksum has been verified
     * @throws KvorumException when it was refused and nothing was appended: DISK_FULL, MEMORY_FULL, OVERLOADED, CLOCK_SKEW,
     *     TOO_LARGE, NOT_READY; KEY_RESERVED when it must not be acknowledged, whatever was taken of it
     */
    public Appended merge(Record incoming) {
        requireOpen();
        return explainingRefusal(() -> appender.merge(incoming, false, identity.level()));
    }

    /**
     * Takes a step of a round, as {@link Acceptor} allows.
     *
     * @param wallMillis what this node's clock says
     * @throws KvorumException as {@link #merge} does; nothing was appended then
     */
    public PendingVote vote(Step step, long wallMillis) {
        requireOpen();
        return explainingRefusal(() -> appender.vote(step, wallMillis, identity.level()));
    }

    /** See {@link PromiseFloor#raise}. */
    public void raisePromiseFloor(long millis, Consumer<Throwable> done) {
        if (isOpen()) {
            promiseFloor.raise(millis, done);
        } else {
            done.accept(notOpen());
        }
    }

    public PurgeFiles purgeFiles() {
        return purgeFiles;
    }

    /** Saves these records in a file that only operators read; {@code done} is as of {@link #replaceFile}. */
    public void setAside(List<Record> records, Consumer<Throwable> done) {
        requireOpen();
        space.require(records.stream().mapToLong(record -> record.line().length).sum(), false);
        setAsideFiles.setAside(records, done);
    }

    /** Sets who sees the records of each group commit while {@link #find} still shows those that they replace. */
    public void beforeCommit(Consumer<List<Record>> observer) {
        beforeCommit = observer;
    }

    /**
     * The prefixes whose tombstones should go early: those of the quotas that are nearly full, or the empty one if memory or disk is.
     *
     * @param down members that prevent a purge; refusals for lack of room name them until the next call
     */
    public List<String> checkRoom(List<String> down) {
        downMembers = down;
        if (tombstones() == 0) {
            return List.of();
        }
        if (freeRecordMemory() < recordMemory() / HEADROOM_PART || space.lacksRoomFor(store.bytes() / HEADROOM_PART)) {
            return List.of("");
        }
        return quotas().usage().stream()
                .filter(StorageEngine::isShortOfRoom)
                .map(usage -> usage.quota().prefix())
                .toList();
    }

    private static boolean isShortOfRoom(QuotaUsage usage) {
        long used = usage.usedBytes();
        return used > 0 && (usage.isFull() || usage.limitBytes() - used < used / HEADROOM_PART);
    }

    private int tombstones() {
        return store.size() - store.liveKeys();
    }

    private <T> T explainingRefusal(Supplier<T> append) {
        try {
            return append.get();
        } catch (KvorumException e) {
            boolean isFull = e.code() == FailureCode.MEMORY_FULL || e.code() == FailureCode.DISK_FULL;
            if (!isFull || downMembers.isEmpty() || tombstones() == 0) {
                throw e;
            }
            throw new KvorumException(
                    e.code(),
                    e.getMessage() + ". The space used by " + tombstones()
                            + (tombstones() == 1 ? " deleted key" : " deleted keys")
                            + " cannot be reclaimed until you start or remove the "
                            + (downMembers.size() == 1 ? "node that is down: " : "nodes that are down: ")
                            + String.join(", ", downMembers),
                    e.facts());
        }
    }

    /** A dot for a write that a round makes. */
    public Dot mintDot() {
        requireOpen();
        return minter.mint();
    }

    private boolean isOpen() {
        return !stopping && fatal == null;
    }

    private void requireOpen() {
        if (!isOpen()) {
            throw notOpen();
        }
    }

    /** Mints under a new actor: somebody may hold dots of the present one that this store does not remember. */
    public void renewActor() {
        minter.renew();
    }

    /** Whether recovery had to leave records out, this time or at a start since which nobody called {@link #forgetLoss}. */
    public boolean lostRecords() {
        return lostRecords;
    }

    private KvorumException notOpen() {
        return new KvorumException(
                FailureCode.NOT_READY,
                fatal != null ? "The node's disk failed, and the node is stopping" : "The node is stopping");
    }

    /** The durable state of a key, null when the key was never heard of. */
    public StoredRecord find(String key) {
        return store.find(key);
    }

    /**
     * Removes a key's record, which others keep, unless it has changed since this was its digest; says whether it did. It is
     * not logged, so a start after a crash may bring it back: to have it harms nobody.
     */
    public boolean remove(String key, RecordDigest digest) {
        boolean removed = isOpen() && !appender.isPending(key) && store.remove(key, digest);
        urgentSnapshots.storeChanged();
        return removed;
    }

    /** Tells, whenever it is asked, whether no crash can undo any of the removals up to this call. */
    public BooleanSupplier removalsAreDurable() {
        long removed = store.removedBytes();
        return () -> snapshots.coversRemovals(removed);
    }

    /**
     * Calls back once everything up to this sequence is as durable as the fsync policy promises: with null, or with a
     * {@link KvorumException} DISK_FULL (it is gone) or OUTCOME_UNKNOWN (the disk failed). At once when that is known.
     *
     * @param sequence from {@link Appended}; 0 is durable
     */
    public void whenDurable(long sequence, Consumer<Throwable> done) {
        if (sequence == 0) {
            done.accept(null);
        } else {
            wal.whenDurable(sequence, done);
        }
    }

    /** Walks over durable records; writes may go on meanwhile, and may be seen or not. */
    public Walk walk(Selection selection) {
        return store.walk(selection);
    }

    /** See {@link Store#prefetcher}. */
    public Prefetcher prefetcher() {
        return store.prefetcher();
    }

    /** Shows durable records that time has made removable, see {@link Store#expired}. */
    public String expired(
            Expired kind, String cursor, long untilMillis, Predicate<String> wanted, Predicate<StoredRecord> action) {
        return store.expired(kind, cursor, untilMillis, wanted, action);
    }

    /**
     * Lists durable keys that hold a value, see {@link Store#list}.
     *
     * @throws KvorumException OVERLOADED when too many lists wait
     */
    public void list(
            String prefix,
            Directory directoryOrNull,
            String afterOrNull,
            int maxKeys,
            long maxBytes,
            Consumer<KeyPage> done) {
        lists.run(store.list(prefix, directoryOrNull, afterOrNull, maxKeys, maxBytes, time.millis()), done);
    }

    /** The same by another node's clock. */
    public void listAt(
            String prefix, String afterOrNull, int maxKeys, long maxBytes, long nowMillis, Consumer<KeyPage> done) {
        lists.run(store.list(prefix, null, afterOrNull, maxKeys, maxBytes, nowMillis), done);
    }

    /** See {@link Store#keepJournal}. */
    public void keepJournal(Journal journal) {
        store.keepJournal(journal);
    }

    /** See {@link Store#fingerprint}. */
    public long fingerprint(String key, long nowMillis) {
        return store.fingerprint(key, nowMillis);
    }

    /** 64 bits for each of the {@link io.kvorum.ring.Sections}: what is held there. Null while they are made, call by call. */
    public long[] digests() {
        return store.digests();
    }

    /** Keys that hold a value. Callable from any thread. */
    public int keyCount() {
        return store.liveKeys();
    }

    /** See {@link RecordMemory#usedMemory}. Callable from any thread. */
    public long recordMemory() {
        return memory.usedMemory();
    }

    /**
     * Bytes of heap that requests must leave to the records. Memory off the heap is never given back, and answers take their buffers
     * there too: so once records were there, requests get no more than on a full node. Callable from any thread.
     */
    public long recordHeapMemory() {
        return Math.max(
                memory.heapMemory(), memory.hasLeftHeap() ? settings.memory().recordBytes() : 0);
    }

    /** Bytes that the writes take which wait for the disk. Callable from any thread. */
    public long pendingMemory() {
        return wal.pendingMemory();
    }

    /** Bytes left for records before writes that need more are refused; negative beyond. Callable from any thread. */
    public long freeRecordMemory() {
        return recordMemoryLimit() - recordMemory();
    }

    /** See {@link RecordMemory#memoryLimit}. Callable from any thread. */
    public long recordMemoryLimit() {
        return memory.memoryLimit();
    }

    /** Callable from any thread, so that a hung store can be seen. */
    public WriteProgress writeProgress() {
        return new WriteProgress(
                wal.pendingMemory() > 0,
                wal.settledSequence(),
                space.isFull(),
                memory.claimedMemory() >= settings.memory().recordBytes());
    }

    /** Replaces all quotas. The engine only counts for them, and refuses nothing. */
    public void setQuotas(List<Quota> all) {
        quotas.set(all);
    }

    /** Callable from any thread. */
    public Quotas quotas() {
        return quotas.inForce();
    }

    /** Keys held, deleted ones included. */
    public int recordCount() {
        return store.size();
    }

    /** Who mints this node's dots at present. */
    public String actor() {
        return minter.actor();
    }

    /** The number of the last group commit, 0 before the first. */
    public long lastCommit() {
        return wal.lastCommit();
    }

    /** Whether a write of the key is on its way to disk. */
    public boolean isPending(String key) {
        return appender.isPending(key);
    }

    /** As {@link #snapshot}, but only when the log is long enough to be worth it, see {@link Snapshots}. */
    public void shortenLog(Consumer<SnapshotResult> done, Consumer<Throwable> failed) {
        if (!isOpen() || !snapshots.skip(done)) {
            snapshot(done, failed);
        }
    }

    /**
     * Takes a snapshot, so that the log can be shortened. Joins the one that is being taken, if any; writes none when
     * nothing changed.
     *
     * @param failed the snapshot before stays in use and the log is kept
     */
    public void snapshot(Consumer<SnapshotResult> done, Consumer<Throwable> failed) {
        if (isOpen()) {
            snapshots.take(done, failed);
        } else {
            failed.accept(notOpen());
        }
    }

    /**
     * Replaces a small file beside the log, so that a crash leaves the old content or the new, whole.
     *
     * @param done gets null when the new content is on disk, or a {@link KvorumException}: DISK_FULL or NOT_READY when the
     *     old content stands, OUTCOME_UNKNOWN when that is not known; an fsync that failed ends the store
     */
    public void replaceFile(String name, byte[] content, Consumer<Throwable> done) {
        if (isOpen()) {
            files.replace(name, content, done);
        } else {
            done.accept(notOpen());
        }
    }

    /**
     * The next start need not know of {@link #lostRecords} any more: it is on disk elsewhere that this node lacks them.
     *
     * @param done as of {@link #replaceFile}
     */
    public void forgetLoss(Consumer<Throwable> done) {
        if (isOpen()) {
            files.removeLossMark(done);
        } else {
            done.accept(notOpen());
        }
    }

    /** What runs here. */
    public Build build() {
        return settings.build();
    }

    /** Whose forms the files of the directory may have. */
    public int level() {
        return identity.level();
    }

    /**
     * Prepares the directory for lines in the forms of this level: the log goes on in a new segment that says so, and then
     * {@code identity.json} does. A build that does not know the level refuses the directory from then on.
     *
     * <p>One level after the other: not before the last one is done.
     *
     * @param done as of {@link #replaceFile}; before that no such line may be written
     */
    public void raise(int to, Consumer<Throwable> done) {
        if (!isOpen()) {
            done.accept(notOpen());
        } else if (to <= identity.level()) {
            done.accept(null);
        } else {
            wal.raise(
                    to,
                    () -> raiseIdentity(to, done),
                    cause -> done.accept(SmallFiles.notWritten("The next write-ahead log segment", cause)));
        }
    }

    private void raiseIdentity(int to, Consumer<Throwable> done) {
        Identity before = identity;
        // At once, for a shutdown that comes now writes the file again.
        identity = before.raised(to, settings.build());
        files.replace(Identity.FILE, identity.line(), failure -> {
            identity = failure == null ? identity : before;
            if (failure == null) {
                raised(to);
            }
            done.accept(failure);
        });
    }

    private void raised(int level) {
        if (table != null) {
            table.useLevel(level);
        }
        if (level >= Level.RETRYABLE_WRITES.number() && isOpen()) {
            // Records the age of the directory. After a failure, the first purge does that.
            purgeFiles.save(failure -> {});
        }
    }

    /**
     * Takes no more writes, makes durable what is pending, takes a snapshot, and leaves the mark of a clean shutdown.
     * Reads go on. The disk itself, and its lock, stay the caller's to close, after this.
     *
     * @param done gets null, or why the next start will have to recover as after a crash
     */
    public void close(Consumer<Throwable> done) {
        if (!closing.join(done)) {
            return;
        }
        stopping = true;
        space.stop();
        if (table != null) {
            table.stop();
        }
        wal.whenIdle(() -> {
            if (fatal != null) {
                closeFiles();
            } else {
                snapshots.take(result -> closeFiles(), cause -> {
                    listener.notice("The snapshot at shutdown failed. No data is lost, because the next start will"
                            + " replay the write-ahead log. Cause: "
                            + (cause.getMessage() == null ? cause : cause.getMessage()));
                    closeFiles();
                });
            }
        });
    }

    private void closeFiles() {
        wal.stop();
        if (fatal != null) {
            closing.after(fatal);
            return;
        }
        String actor = minter.actor();
        closing.cleanly(identity.withActor(actor), new CleanMarker(actor, minter.counter(), wal.lastCommit()));
    }

    /** What the log reports. */
    private final class WalOwner implements Wal.Owner {
        @Override
        public void committed(Batch batch, SegmentWriter.Landed landed) {
            beforeCommit.accept(batch.records());
            appender.committed(batch);
            space.landed(landed.usableBytes());
            snapshots.logged(landed.bytes());
            urgentSnapshots.storeChanged();
            listener.batchCommitted(batch.records().size(), landed.bytes(), landed.fsyncNanos());
        }

        @Override
        public void dropped(DiskFullException cause) {
            appender.dropPending();
            // Peers may hold the dots that were just dropped. Under the same actor, the next context written here would
            // cover them, and a merge would take those values for overwritten.
            minter.renew();
            space.full();
            listener.notice(cause.getMessage() + ". The node will reject writes until space is freed");
        }

        @Override
        public void failed(Throwable cause) {
            appender.dropPending();
            fatal = cause;
            snapshots.stop(cause);
            listener.fatal(cause);
        }

        @Override
        public void callbackFailed(RuntimeException cause) {
            listener.notice("Internal error in a write's completion callback: " + cause);
        }
    }
}

package io.kvorum.storage.engine;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.quota.QuotaKeeper;
import io.kvorum.storage.quota.QuotaUsage;
import io.kvorum.storage.snapshot.SnapshotContent;
import io.kvorum.storage.space.SpaceGuard;
import io.kvorum.storage.space.TableGuard;
import io.kvorum.storage.table.RecordMemory;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.wal.Wal;
import io.kvorum.version.Record;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The store's use of memory and disk space: rejects writes that do not fit, and reports how much capacity is left. Used
 * on the store's thread, except where a method says otherwise.
 */
public final class Capacity {
    /** Capacity is low when the records could not grow by their size divided by this number. */
    private static final int HEADROOM_DIVISOR = 4;

    private final StorageSettings settings;
    private final Store store;
    private final RecordMemory memory;
    private final Wal wal;
    private final Guards guards;
    private final HeldBackKeys heldBackKeys;

    /**
     * The parts that each limit one resource.
     *
     * @param table null if the records are in memory
     */
    record Guards(
            RecordLimits limits,
            MemoryLimit memoryLimit,
            SpaceGuard space,
            TableGuard table,
            Snapshots snapshots,
            QuotaKeeper quotas,
            DirectoryGuard directory) {}

    Capacity(StorageSettings settings, Store store, Wal wal, HeldBackKeys heldBackKeys, Guards guards) {
        this.settings = settings;
        this.store = store;
        this.memory = store.recordMemory();
        this.wal = wal;
        this.heldBackKeys = heldBackKeys;
        this.guards = guards;
    }

    /**
     * Throws DISK_FULL if the log has no space for a write, see {@link SpaceGuard#require(long, boolean)}, and NOT_READY if its
     * directory is gone.
     */
    void requireDiskSpace(BooleanSupplier addsValue) {
        guards.directory().requireInPlace();
        guards.space().require(wal.pendingBytes(), addsValue);
    }

    /** Whether the directory is gone, or the disk has at most its reserve left, which is meant for deletes. */
    boolean refusesValues() {
        return guards.directory().isReplaced() || guards.space().lacksRoomFor(wal.pendingBytes());
    }

    /**
     * Whether the record of a take must do without the taken value. A receipt is a third larger than its value, so the takes that empty a
     * full node could exhaust its heap, or the disk's reserve for deletes.
     */
    boolean lacksRoomForReceipts(Record record) {
        return RecordLimits.isLargeTombstone(record)
                && (guards.space().leavesLittleForDeletes(wal.pendingBytes() + record.line().length)
                        || guards.limits().isOverfull(memory));
    }

    /**
     * Checks that the store can take a record, and returns the heap bytes that the record uses while it waits for the
     * disk.
     */
    long admit(Record record, Record heldOrNull, boolean usesReserve) {
        if (guards.table() != null) {
            guards.table().requireRoom();
        }
        guards.memoryLimit().update();
        long heldBack = guards.snapshots().memoryHeldBack();
        return guards.limits().requireRoom(record, heldOrNull, memory, heldBack, wal.pendingMemory(), usesReserve);
    }

    /**
     * Whether bulk changes should wait for the table's compaction; never if the records are in memory. On a full disk
     * they would wait forever, so there they go ahead: new values fail with DISK_FULL, and removals free space.
     */
    public boolean isLagging() {
        if (guards.table() == null || !guards.table().isLagging()) {
            return false;
        }
        // The free space is otherwise sampled only after writes, which may all be waiting.
        guards.space().resampleLater();
        return !guards.space().lacksRoomFor(wal.pendingBytes());
    }

    /**
     * Returns the prefixes whose tombstones should be purged early: the empty prefix if memory or disk is nearly full,
     * and otherwise the prefixes of the quotas that are nearly full.
     *
     * @param down the members that prevent a purge; until the next call, MEMORY_FULL and DISK_FULL failures name them
     */
    public List<String> checkRoom(List<String> down) {
        if (guards.table() == null) {
            heldBackKeys.sample(down, recordMemory(), freeRecordMemory());
        } else {
            heldBackKeys.sample(down, store.bytes(), guards.space().bytesAboveReserve());
        }
        if (heldBackKeys.tombstones() == 0) {
            return List.of();
        }
        if (freeRecordMemory() < recordMemory() / HEADROOM_DIVISOR
                || guards.space().lacksRoomFor(store.bytes() / HEADROOM_DIVISOR)) {
            return List.of("");
        }
        return guards.quotas().inForce().usage().stream()
                .filter(Capacity::isNearlyFull)
                .map(usage -> usage.quota().prefix())
                .toList();
    }

    /** The free space that lets the records grow by their headroom, and still leaves the reserve and room for a snapshot. */
    long wantedDiskBytes(long reserveBytes) {
        return Math.max(reserveBytes, SnapshotContent.bytes(store)) + store.bytes() / HEADROOM_DIVISOR;
    }

    private static boolean isNearlyFull(QuotaUsage usage) {
        long used = usage.usedBytes();
        return used > 0 && (usage.isFull() || usage.limitBytes() - used < used / HEADROOM_DIVISOR);
    }

    /**
     * Runs a write. If the write fails for lack of capacity while members are down, the failure names them.
     */
    <T> T withRefusalDetails(Supplier<T> append) {
        try {
            return append.get();
        } catch (KvorumException e) {
            boolean isFull = e.code() == FailureCode.MEMORY_FULL || e.code() == FailureCode.DISK_FULL;
            if (!isFull || !heldBackKeys.mayExist()) {
                throw e;
            }
            throw new KvorumException(e.code(), e.getMessage() + ". " + heldBackKeys.advice(), e.facts());
        }
    }

    /** See {@link RecordMemory#usedMemory}. Callable from any thread. */
    public long recordMemory() {
        return memory.usedMemory();
    }

    /** See {@link RecordMemory#memoryLimit} and {@link MemoryLimit}. Callable from any thread. */
    public long recordMemoryLimit() {
        return guards.memoryLimit().isLowered() ? guards.memoryLimit().bytes() : memory.memoryLimit();
    }

    /**
     * Bytes left for records before writes that need more are rejected; negative beyond the limit. Callable from any
     * thread.
     */
    public long freeRecordMemory() {
        return recordMemoryLimit() - recordMemory();
    }

    /**
     * Heap bytes that requests must leave to the records and to the writes that wait for the disk. Off-heap memory is
     * never released, and responses allocate their buffers there too. So once any record has been off the heap,
     * requests get no more than on a full node. Nor do they in a shared heap that is nearly full. Callable from any thread.
     */
    public long takenMemory() {
        long minimum = memory.hasLeftHeap() || guards.memoryLimit().isLowered()
                ? settings.memory().recordBytes()
                : 0;
        return Math.max(memory.heapMemory(), minimum) + wal.pendingMemory();
    }

    /** Callable from any thread, so that another thread can detect a hung store. */
    public WriteProgress writeProgress() {
        return new WriteProgress(
                wal.pendingMemory() > 0,
                wal.resolvedSequence(),
                guards.space().isFull(),
                memory.claimedMemory() >= guards.memoryLimit().bytes(),
                guards.directory().isReplaced());
    }
}

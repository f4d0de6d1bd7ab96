package io.kvorum.storage.engine;

import io.kvorum.storage.EngineType;
import io.kvorum.storage.FsyncFailedException;
import io.kvorum.storage.StorageListener;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.recovery.Recovery;
import io.kvorum.storage.snapshot.SnapshotContent;
import io.kvorum.storage.snapshot.SnapshotResult;
import io.kvorum.storage.snapshot.SnapshotRun;
import io.kvorum.storage.space.SpaceGuard;
import io.kvorum.storage.table.RecordMemory;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.wal.Wal;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The snapshots of one store: one at a time, and none when nothing changed. Used on the owner's loop.
 *
 * <p>A snapshot writes the whole store, so it is due only when the log has become as long as the store: then
 * the disk writes at most twice what it is given, however large the store is. A start after a crash reads about as much log as
 * store: the log goes on growing until somebody asks for a snapshot, and while that is written.
 *
 * <p>It is due earlier where the disk is short of room: only a snapshot shortens the log, and it has to fit beside the one before.
 * And when much was removed: a start after a crash would bring it back, and others may have taken its place in memory.
 */
public final class Snapshots {
    static final long RETRY_MILLIS = 10_000;
    /** An eighth of the store. */
    private static final int MAX_REMOVED = 8;
    /** Each snapshot begins a segment with a megabyte of padding, which is this part of the default length. Smaller changes wait. */
    private static final int MIN_PART_OF_SEGMENT = 64;

    private final StorageSettings settings;
    private final Store store;
    private final RecordMemory memory;
    private final Wal wal;
    private final SpaceGuard space;
    private final StorageListener listener;
    private final StoragePorts ports;
    private final EngineState state;
    private long coveredCommit;
    /** Written since the snapshot in place was begun. */
    private long logBytes;
    /** Of them, what the one that is being taken covers. */
    private long coveredBytes;
    /** Bytes that had been removed when the snapshot in place was begun: it does not have them. */
    private long coveredRemovedBytes;
    /** The same of the one that is being taken. */
    private long removedBytesBefore;
    /** The same two in bytes of memory. */
    private long coveredRemovedMemory;

    private long removedMemoryBefore;

    /** The one that is being taken, null when there is none. */
    private SnapshotRun run;

    private boolean isTakingUrgent;

    Snapshots(
            StoragePorts ports,
            StorageSettings settings,
            StorageListener listener,
            Recovery.Recovered recovered,
            EngineState state,
            Wal wal,
            SpaceGuard space) {
        this.settings = settings;
        this.store = recovered.store();
        this.memory = store.recordMemory();
        this.wal = wal;
        this.space = space;
        this.listener = listener;
        this.coveredCommit = recovered.snapshotCommit();
        this.logBytes = recovered.logBytes();
        this.ports = ports;
        this.state = state;
    }

    /** A batch of so many bytes is in the log. */
    void logged(long bytes) {
        logBytes += bytes;
    }

    /** Whether anything was committed that the last snapshot may lack, or removed that it may have. */
    private boolean isAnythingNew() {
        return wal.lastCommit() != coveredCommit || removedBytes() > 0;
    }

    /** What was removed and a start after a crash may bring back. */
    private long removedBytes() {
        return store.removedBytes() - coveredRemovedBytes;
    }

    /** Memory of removed records that a start after a crash may bring back, as far as it would have no room to spare for them. */
    long memoryHeldBack() {
        return Math.max(0, removedMemory() - settings.memory().excessBytes());
    }

    private long removedMemory() {
        return memory.removedMemory() - coveredRemovedMemory;
    }

    /**
     * Whether a snapshot must begin now, lest {@link #memoryHeldBack} makes writes fail. That is when removed records take half of what
     * the others would leave to a start, or earlier if a snapshot costs little beside what it frees. For a store on disk it is after
     * each segment of log, which bounds what a start has to replay, and earlier when the log takes the last of the room.
     */
    private boolean isOneUrgent() {
        if (settings.engine() == EngineType.DISK) {
            boolean freesRoom = logBytes >= settings.segmentBytes() / MIN_PART_OF_SEGMENT && isRoomRunningOut();
            return (logBytes >= settings.segmentBytes() || freesRoom) && isAnythingNew();
        }
        long twiceRemoved = 2 * removedMemory();
        long excess = settings.memory().excessBytes();
        long free = settings.memory().recordBytes() - memory.claimedMemory();
        return twiceRemoved > excess && (twiceRemoved - excess >= free || twiceRemoved >= memory.memory());
    }

    /** Starts a snapshot if one is urgent. It begins in a later turn of the loop, because the caller may be in the middle of a commit. */
    void storeChanged() {
        if (!isTakingUrgent && isOneUrgent()) {
            isTakingUrgent = true;
            ports.scheduler().after(0, this::takeUrgent);
        }
    }

    private void takeUrgent() {
        isTakingUrgent = state.isOpen() && isOneUrgent();
        if (isTakingUrgent) {
            // Check again afterwards, because a snapshot does not cover records that are removed while it is written.
            take(taken -> ports.scheduler().after(0, this::takeUrgent), this::urgentFailed);
        }
    }

    private void urgentFailed(Throwable cause) {
        listener.snapshotFailed();
        listener.notice("The snapshot failed and will be retried. Until a snapshot succeeds, the node cannot trim the"
                + " write-ahead log or reclaim memory from deleted keys. Cause: " + cause.getMessage());
        ports.scheduler().after(RETRY_MILLIS, this::takeUrgent);
    }

    /** Returns a check that becomes true once no crash can undo any of the removals made before this call. */
    public BooleanSupplier removalsAreDurable() {
        long removed = store.removedBytes();
        return () -> removed <= coveredRemovedBytes;
    }

    private boolean isOneDue() {
        long changed = Math.max(logBytes, removedBytes() * MAX_REMOVED);
        long cost = Math.max(SnapshotContent.bytes(store), settings.segmentBytes() / MIN_PART_OF_SEGMENT);
        return isAnythingNew() && (changed >= cost || isRoomRunningOut());
    }

    /** Whether a snapshot might not fit any more when the log has grown by as much again as since the last. */
    private boolean isRoomRunningOut() {
        return space.lacksRoomFor(SnapshotContent.bytes(store) + logBytes);
    }

    /** Like {@link #take}, but skips the snapshot unless one is due. For callers that run on a timer. */
    public void shortenLog(Consumer<SnapshotResult> done, Consumer<Throwable> failed) {
        if (state.isOpen() && run == null && !isOneDue()) {
            skipped(done);
        } else {
            take(done, failed);
        }
    }

    private void skipped(Consumer<SnapshotResult> done) {
        listener.snapshotNotDue();
        done.accept(new SnapshotResult(true, 0, 0, coveredCommit));
    }

    /**
     * Takes a snapshot, so that the log can be shortened. Joins the snapshot in progress, if any, and writes none if nothing has changed.
     *
     * @param failed called if the snapshot fails; the previous snapshot then stays in use and the log is kept
     */
    public void take(Consumer<SnapshotResult> done, Consumer<Throwable> failed) {
        state.ifOpen(() -> begin(done, failed), failed);
    }

    /** Like {@link #take}, but also works while the engine is closing. */
    void begin(Consumer<SnapshotResult> done, Consumer<Throwable> failed) {
        SnapshotRun.Listener waiting = new SnapshotRun.Listener(done, failed);
        if (run != null) {
            run.join(waiting);
            return;
        }
        if (!isAnythingNew()) {
            skipped(done);
            return;
        }
        run = new SnapshotRun(ports, settings, store, wal, listener::notice);
        coveredBytes = logBytes;
        removedBytesBefore = store.removedBytes();
        removedMemoryBefore = memory.removedMemory();
        run.join(new SnapshotRun.Listener(this::taken, this::notTaken));
        run.join(waiting);
        run.start();
    }

    private void taken(SnapshotResult result) {
        run = null;
        coveredCommit = result.commit();
        coveredRemovedBytes = removedBytesBefore;
        coveredRemovedMemory = removedMemoryBefore;
        logBytes -= coveredBytes;
        listener.snapshotTaken();
    }

    private void notTaken(Throwable cause) {
        run = null;
        if (cause instanceof FsyncFailedException) {
            wal.fail(cause);
        }
    }

    /** The disk cannot be trusted any more: what is being taken ends, and fails. */
    void stop(Throwable cause) {
        if (run != null) {
            run.stop(cause);
        }
    }
}

package io.kvorum.storage.wal;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.Invariant;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Background;
import io.kvorum.port.DirectoryReplacedException;
import io.kvorum.port.DiskFullException;
import io.kvorum.port.NotOpenedException;
import io.kvorum.port.Scheduler;
import io.kvorum.storage.FatalCause;
import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.StorageSettings;
import io.kvorum.version.Record;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The write-ahead log, with group commit. One batch at a time is in flight: it is written and fsynced by the background
 * thread, or asynchronously by the kernel for the event loop. Appends collect in the next batch, which starts when the
 * previous one has completed. Recovery depends on this order: batch n+1 is never written before the fsync of
 * batch n has returned.
 */
public final class Wal {
    private final Background background;
    private final Scheduler scheduler;
    private final StorageSettings settings;
    private final SegmentWriter writer;

    /** Receives the free disk space after each preallocation. */
    private final LongConsumer onFreeSpace;

    private final Owner owner;

    /** The batches that have not been started, oldest first. Only the last one accepts appends. */
    private final Deque<Batch> queued = new ArrayDeque<>();

    /** The appends that failed. Every other append up to {@link #resolvedSequence} was committed. */
    private final DroppedSequences dropped = new DroppedSequences();

    /** The tasks that wait for the log to become idle. */
    private final List<Runnable> idleTasks = new ArrayList<>();

    /** The batch that is being written, or null. No batch is in flight during a rotation. */
    private Batch inFlight;
    /**
     * True while the kernel is writing a batch, even if the log has failed meanwhile and nothing waits for that batch.
     */
    private boolean overwriting;

    /** True while the background thread is preallocating space. */
    private boolean preallocating;

    /** True while a flush is scheduled, so that the appends of one event loop turn share it. */
    private boolean flushScheduled;

    /** True while the background thread is executing the first of the {@link #rotations}. */
    private boolean rotating;

    /** The unfinished segment switches, oldest first. They take priority over queued batches. */
    private final Deque<Rotation> rotations = new ArrayDeque<>();

    /** The format level that new lines may use. It rises only once a segment of the new level exists. */
    private int level;

    /** True after a fatal error, and never reset. A failed log has no pending appends. */
    private boolean failed;

    /** The timer for the next fsync under {@link FsyncPolicy#INTERVAL}; null if none is scheduled. */
    private Scheduler.Cancellable syncTimer;

    /** The sequence number of the next append. Sequence numbers count records, and restart at 1 with the process. */
    private long nextSequence = 1;

    /**
     * The last append that was committed or dropped. Each later append is pending: it is in the batch in flight or in a
     * queued one. Always less than {@link #nextSequence}.
     */
    private volatile long resolvedSequence;

    /** The total encoded length of the pending appends. */
    private long pendingBytes;

    /** The heap that the pending appends use. Atomic because other threads read it to account for memory. */
    private final AtomicLong pendingMemory = new AtomicLong();

    /** The number of the last committed batch. Commit numbers count batches, and continue across restarts. */
    private long lastCommit;

    /** The log's callbacks to the storage engine. */
    public interface Owner {
        /** The batch is durable, so its records become the current state. */
        void committed(Batch batch, SegmentWriter.Written written);

        /** The disk was full or the directory was replaced, so all uncommitted appends were discarded without a trace. */
        void dropped(IOException cause);

        /** The disk cannot be trusted any more. */
        void failed(Throwable cause);

        /** A waiter's callback threw. */
        void callbackFailed(RuntimeException cause);
    }

    /** A requested switch to a new segment, which yields the segment's number. */
    private record Rotation(Background.Work<Long> work, LongConsumer done, Consumer<Throwable> onFailure) {}

    /**
     * Creates a log on a writer.
     *
     * @param onFreeSpace receives the free disk space right after each preallocation, because a later report could be stale
     */
    public Wal(
            Background background,
            Scheduler scheduler,
            StorageSettings settings,
            SegmentWriter writer,
            LongConsumer onFreeSpace,
            Owner owner) {
        this.background = background;
        this.scheduler = scheduler;
        this.settings = settings;
        this.writer = writer;
        this.onFreeSpace = onFreeSpace;
        this.owner = owner;
        this.lastCommit = writer.lastCommit();
        this.level = writer.level();
    }

    /**
     * Adds a record to the batch that is being collected, and returns its sequence number. {@link #flushSoon} starts
     * the write.
     *
     * @param heapBytes the bytes of heap that the record uses
     */
    public long append(Record record, long heapBytes) {
        Invariant.check(!failed, "a log that works", "an append after a failure");
        Batch last = queued.peekLast();
        if (last == null || !last.hasRoom(record, settings)) {
            last = new Batch(nextSequence);
            queued.addLast(last);
        }
        last.add(record, heapBytes);
        pendingMemory.addAndGet(heapBytes);
        pendingBytes += record.line().length + 1L;
        return nextSequence++;
    }

    /** Runs one of the callbacks when the append is durable or has failed, at once if its outcome is known. */
    public void whenDurable(long sequence, Runnable onDurable, Consumer<Throwable> onFailure) {
        Invariant.check(
                sequence < nextSequence, "an earlier sequence number", () -> sequence + " before " + nextSequence);
        if (sequence <= resolvedSequence) {
            dropped.failureOf(sequence).ifPresentOrElse(onFailure, onDurable);
            return;
        }
        Batch.Waiter waiter = new Batch.Waiter(onDurable, onFailure);
        if (inFlight != null && sequence <= inFlight.lastSequence()) {
            inFlight.await(waiter);
            return;
        }
        for (Batch batch : queued) {
            if (sequence <= batch.lastSequence()) {
                batch.await(waiter);
                return;
            }
        }
        throw new IllegalStateException("Pending sequence number " + sequence + " is not in any batch");
    }

    /** Schedules a flush, which also includes whatever else is appended before it runs. */
    public void flushSoon() {
        if (inFlight == null && !flushScheduled) {
            flushScheduled = true;
            scheduler.soon(() -> {
                flushScheduled = false;
                flush();
            });
        }
    }

    /** Starts the next rotation or batch, unless one is in flight. */
    private void flush() {
        if (inFlight != null || rotating || failed) {
            return;
        }
        if (!rotations.isEmpty()) {
            startRotation(rotations.peekFirst());
        } else if (!queued.isEmpty()) {
            startWrite(queued.pollFirst());
        }
    }

    private void runIdleTasks() {
        boolean busy = inFlight != null || !rotations.isEmpty() || !queued.isEmpty();
        if (!overwriting && (failed || !busy)) {
            List<Runnable> tasks = List.copyOf(idleTasks);
            idleTasks.clear();
            tasks.forEach(Runnable::run);
        }
    }

    private void startWrite(Batch batch) {
        inFlight = batch;
        try {
            if (writer.canOverwrite(batch.bytes())) {
                overwrite(batch);
            } else {
                write(batch);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            // Otherwise the batch would never complete, and all later writes would wait for it.
            overwriting = false;
            fail(e);
        }
    }

    private void write(Batch batch) {
        background.run(() -> writer.append(batch.lines()), written -> commit(batch, written), this::onWriteFailed);
    }

    private void overwrite(Batch batch) {
        preallocateIfLow();
        overwriting = true;
        writer.overwrite(
                batch.lines(),
                written -> afterOverwrite(() -> commit(batch, written)),
                () -> afterOverwrite(() -> write(batch)),
                cause -> afterOverwrite(() -> fail(cause)));
    }

    /**
     * Preallocates space before a batch runs out of it and has to wait. The log's later background tasks queue behind
     * this.
     */
    private void preallocateIfLow() {
        if (!preallocating && writer.needsPreallocation()) {
            preallocating = true;
            background.run(
                    writer::preallocate,
                    usable -> {
                        preallocating = false;
                        onFreeSpace.accept(usable);
                    },
                    this::fail);
        }
    }

    /** Continues after the kernel has finished with a batch. Skips {@code next} if the log has failed meanwhile. */
    private void afterOverwrite(Runnable next) {
        overwriting = false;
        if (failed) {
            runIdleTasks();
        } else {
            next.run();
        }
    }

    /** Commits a batch that has been written: applies it to the store, and then acknowledges its appends. */
    private void commit(Batch batch, SegmentWriter.Written written) {
        if (failed) {
            return;
        }
        try {
            owner.committed(batch, written);
        } catch (RuntimeException | OutOfMemoryError e) {
            // The log has the whole batch but the store has only part of it, so a snapshot would lose the rest.
            fail(e);
            return;
        }
        inFlight = null;
        lastCommit++;
        pendingBytes -= batch.bytes();
        pendingMemory.addAndGet(-batch.memory());
        resolvedSequence = batch.lastSequence();
        if (!written.synced() && settings.fsync() == FsyncPolicy.INTERVAL) {
            scheduleSync();
        }
        // Start the next batch first, so that the disk works while this batch's callbacks run.
        flush();
        acknowledge(batch);
        runIdleTasks();
    }

    /** Handles a failed write. The log survives a full disk and a replaced directory, but no other error. */
    private void onWriteFailed(Throwable cause) {
        if (cause instanceof DiskFullException full && !failed) {
            dropAll(full, FailureCode.DISK_FULL, "The disk filled up during the write, so the write was rolled back");
        } else if (cause instanceof DirectoryReplacedException replaced && !failed) {
            dropAll(replaced, FailureCode.NOT_READY, replaced.getMessage());
        } else {
            fail(cause);
        }
    }

    /** Drops all pending batches. Later batches were computed on top of the failed one, so they must fail too. */
    private void dropAll(IOException cause, FailureCode code, String detail) {
        KvorumException failure = new KvorumException(code, detail);
        List<Batch> batches = takePending(failure);
        owner.dropped(cause);
        flush();
        batches.forEach(batch -> failWaiters(batch, failure));
        runIdleTasks();
    }

    /** Fails the log for good, because the disk cannot be trusted any more. No further append is allowed. */
    public void fail(Throwable cause) {
        if (failed) {
            return;
        }
        failed = true;
        KvorumException failure =
                outcomeUnknown(FatalCause.describe(cause) + ". The write may or may not have been applied");
        List<Batch> batches = takePending(failure);
        owner.failed(cause);
        batches.forEach(batch -> failWaiters(batch, failure));
        List<Rotation> waiting = List.copyOf(rotations);
        rotations.clear();
        waiting.forEach(one -> one.onFailure().accept(cause));
        runIdleTasks();
    }

    /** Removes and returns all pending batches, and records their appends as dropped. */
    private List<Batch> takePending(KvorumException failure) {
        List<Batch> batches = new ArrayList<>();
        if (inFlight != null) {
            batches.add(inFlight);
        }
        batches.addAll(queued);
        inFlight = null;
        queued.clear();
        pendingBytes = 0;
        pendingMemory.set(0);
        if (!batches.isEmpty()) {
            dropped.add(resolvedSequence + 1, nextSequence - 1, failure);
            resolvedSequence = nextSequence - 1;
        }
        return batches;
    }

    private void acknowledge(Batch batch) {
        notifyWaiters(batch, waiter -> waiter.onDurable().run());
    }

    private void failWaiters(Batch batch, KvorumException failure) {
        notifyWaiters(batch, waiter -> waiter.onFailure().accept(failure));
    }

    private void notifyWaiters(Batch batch, Consumer<Batch.Waiter> notification) {
        for (Batch.Waiter waiter : batch.waiters()) {
            try {
                notification.accept(waiter);
            } catch (RuntimeException e) {
                // A bug in one callback must not keep the others waiting forever.
                owner.callbackFailed(e);
            }
        }
    }

    private static KvorumException outcomeUnknown(String detail) {
        return new KvorumException(FailureCode.OUTCOME_UNKNOWN, detail);
    }

    /** Switches to a new segment between two batches, so that all earlier commits are in older segments. */
    public void rotate(LongConsumer done, Consumer<Throwable> onFailure) {
        rotate(new Rotation(writer::rotate, done, onFailure));
    }

    /** Like {@code rotate}, but switches even if the current segment has no batches, as its file may be damaged. */
    public void forceRotate(Runnable done, Consumer<Throwable> onFailure) {
        rotate(new Rotation(writer::forceRotate, segment -> done.run(), onFailure));
    }

    /** Like {@code rotate}, and raises the format level of the new segment and all later ones. */
    public void raiseLevel(int to, Runnable done, Consumer<Throwable> onFailure) {
        LongConsumer raised = segment -> {
            level = to;
            done.run();
        };
        rotate(new Rotation(() -> writer.raiseLevel(to), raised, onFailure));
    }

    private void rotate(Rotation next) {
        Invariant.check(!failed, "a log that works", "a new segment after a failure");
        rotations.addLast(next);
        flush();
    }

    private void startRotation(Rotation current) {
        rotating = true;
        background.run(
                current.work(),
                segment -> {
                    rotating = false;
                    if (failed) {
                        return;
                    }
                    rotations.removeFirst();
                    current.done().accept(segment);
                    flush();
                    runIdleTasks();
                },
                cause -> {
                    rotating = false;
                    if (cause instanceof DiskFullException || cause instanceof NotOpenedException) {
                        if (rotations.remove(current)) {
                            current.onFailure().accept(cause);
                        }
                        flush();
                        runIdleTasks();
                    } else {
                        fail(cause);
                    }
                });
    }

    private void scheduleSync() {
        if (syncTimer != null) {
            return;
        }
        syncTimer = scheduler.after(settings.fsyncIntervalMillis(), () -> {
            syncTimer = null;
            if (!failed) {
                background.run(this::syncOnBackground, done -> {}, this::fail);
            }
        });
    }

    private Void syncOnBackground() throws Exception {
        writer.sync();
        return null;
    }

    /**
     * Runs the task once no batch or rotation is queued or in flight, or once the log has failed and the kernel has
     * finished writing.
     */
    public void whenIdle(Runnable task) {
        idleTasks.add(task);
        flush();
        runIdleTasks();
    }

    /** Cancels the fsync timer. */
    public void stop() {
        if (syncTimer != null) {
            syncTimer.cancel();
        }
    }

    /** Returns the format level that new lines may use. */
    public int level() {
        return level;
    }

    /** Returns the number of the last completed group commit. */
    public long lastCommit() {
        return lastCommit;
    }

    /** Returns the sequence number of the last record that was committed or dropped. Callable from any thread. */
    public long resolvedSequence() {
        return resolvedSequence;
    }

    /** Returns the bytes that were appended but are not yet committed. */
    public long pendingBytes() {
        return pendingBytes;
    }

    /** Returns the heap used by records that were appended but are not yet committed. Callable from any thread. */
    public long pendingMemory() {
        return pendingMemory.get();
    }
}

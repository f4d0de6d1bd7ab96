package io.kvorum.storage.wal;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.Invariant;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Background;
import io.kvorum.port.DiskFullException;
import io.kvorum.port.NotOpenedException;
import io.kvorum.port.Scheduler;
import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.StorageSettings;
import io.kvorum.version.Record;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Group commit. While one batch is written and fsynced, by the background or by the kernel on the loop's behalf, appends
 * collect in the next; when it landed, the next flies. Batch n+1 is never written before the fsync of batch n returned:
 * recovery depends on it.
 */
public final class Wal {
    private final Background background;
    private final Scheduler scheduler;
    private final StorageSettings settings;
    private final SegmentWriter writer;
    private final LongConsumer room;
    private final Owner owner;

    private final Deque<Batch> queued = new ArrayDeque<>();
    private final DroppedSequences dropped = new DroppedSequences();
    private final List<Runnable> whenIdle = new ArrayList<>();
    private Batch flying;
    /** The kernel writes a batch, also when nobody waits for it any more because the log failed meanwhile. */
    private boolean overwriting;

    /** The background makes space for batches to come. */
    private boolean makingSpace;

    private boolean flushDue;
    private boolean rotating;
    private final Deque<Rotation> rotations = new ArrayDeque<>();
    private int level;
    private boolean failed;
    private Scheduler.Cancellable syncTimer;
    private long nextSequence = 1;
    private volatile long settledSequence;
    private long pendingBytes;
    /** Read by other threads, which take it into account. */
    private final AtomicLong pendingMemory = new AtomicLong();

    private long lastCommit;

    /** What the log tells the store. */
    public interface Owner {
        /** The batch is durable: its records are the state now. */
        void committed(Batch batch, SegmentWriter.Landed landed);

        /** The disk was full: everything appended and not committed is gone as if it had never been. */
        void dropped(DiskFullException cause);

        /** The disk cannot be trusted any more. */
        void failed(Throwable cause);

        /** A waiter's callback threw. */
        void callbackFailed(RuntimeException cause);
    }

    /** A switch to a new segment; yields its number. */
    private record Rotation(Background.Work<Long> switching, LongConsumer done, Consumer<Throwable> failed) {}

    /** @param room hears how much is left on the disk whenever space for batches to come took some: later it may be wrong */
    public Wal(
            Background background,
            Scheduler scheduler,
            StorageSettings settings,
            SegmentWriter writer,
            LongConsumer room,
            Owner owner) {
        this.background = background;
        this.scheduler = scheduler;
        this.settings = settings;
        this.writer = writer;
        this.room = room;
        this.owner = owner;
        this.lastCommit = writer.lastCommit();
        this.level = writer.level();
    }

    /**
     * Adds a record to the batch that is being collected; {@link #flushSoon} sends it off.
     *
     * @param heapBytes what it takes of the heap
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

    /** Calls back with null when the sequence is durable, or with why it is not; at once when that is known. */
    public void whenDurable(long sequence, Consumer<Throwable> done) {
        Invariant.check(
                sequence < nextSequence, "an earlier sequence number", () -> sequence + " before " + nextSequence);
        if (sequence <= settledSequence) {
            done.accept(dropped.why(sequence));
            return;
        }
        if (flying != null && sequence <= flying.lastSequence()) {
            flying.await(done);
            return;
        }
        for (Batch batch : queued) {
            if (sequence <= batch.lastSequence()) {
                batch.await(done);
                return;
            }
        }
        throw new IllegalStateException("Pending sequence number " + sequence + " is not in any batch");
    }

    /** Sends what was appended to disk, together with what else is appended in this moment. */
    public void flushSoon() {
        if (flying == null && !flushDue) {
            flushDue = true;
            scheduler.soon(() -> {
                flushDue = false;
                flush();
            });
        }
    }

    /** Sends the next batch to disk unless one is on its way. */
    private void flush() {
        if (flying != null || rotating || failed) {
            return;
        }
        if (!rotations.isEmpty()) {
            startRotation(rotations.peekFirst());
        } else if (!queued.isEmpty()) {
            fly(queued.pollFirst());
        }
    }

    private void runIdleTasks() {
        boolean busy = flying != null || !rotations.isEmpty() || !queued.isEmpty();
        if (!overwriting && (failed || !busy)) {
            List<Runnable> tasks = List.copyOf(whenIdle);
            whenIdle.clear();
            tasks.forEach(Runnable::run);
        }
    }

    private void fly(Batch batch) {
        flying = batch;
        try {
            if (writer.canOverwrite(batch.bytes())) {
                overwrite(batch);
            } else {
                write(batch);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            // Nothing would ever land, and all later writes would wait for it.
            overwriting = false;
            fail(e);
        }
    }

    private void write(Batch batch) {
        background.run(() -> writer.append(batch.lines()), landed -> landed(batch, landed), this::crashed);
    }

    private void overwrite(Batch batch) {
        makeSpaceInTime();
        overwriting = true;
        writer.overwrite(
                batch.lines(),
                landed -> overwritten(() -> landed(batch, landed)),
                () -> overwritten(() -> write(batch)),
                cause -> overwritten(() -> fail(cause)));
    }

    /** Before a batch finds too little and has to wait for it. What else the background does for the log comes after it. */
    private void makeSpaceInTime() {
        if (!makingSpace && writer.isSpaceShort()) {
            makingSpace = true;
            background.run(
                    writer::makeSpace,
                    usable -> {
                        makingSpace = false;
                        room.accept(usable);
                    },
                    this::fail);
        }
    }

    /** The kernel is done with a batch. What follows is of no use when the log failed meanwhile. */
    private void overwritten(Runnable next) {
        overwriting = false;
        if (failed) {
            runIdleTasks();
        } else {
            next.run();
        }
    }

    private void landed(Batch batch, SegmentWriter.Landed landed) {
        if (failed) {
            return;
        }
        try {
            owner.committed(batch, landed);
        } catch (RuntimeException | OutOfMemoryError e) {
            // The log has the batch, the map only a part of it, and a snapshot of that would lose the rest.
            fail(e);
            return;
        }
        flying = null;
        lastCommit++;
        pendingBytes -= batch.bytes();
        pendingMemory.addAndGet(-batch.memory());
        settledSequence = batch.lastSequence();
        if (!landed.synced() && settings.fsync() == FsyncPolicy.INTERVAL) {
            armSync();
        }
        // The disk goes on with the next batch while the waiters of this one are served.
        flush();
        settle(batch, null);
        runIdleTasks();
    }

    private void crashed(Throwable cause) {
        if (cause instanceof DiskFullException full && !failed) {
            dropAll(full);
        } else {
            fail(cause);
        }
    }

    /** Later batches were computed on top of the one that failed, so they go with it. */
    private void dropAll(DiskFullException cause) {
        KvorumException why = new KvorumException(
                FailureCode.DISK_FULL, "The disk filled up during the write, so the write was rolled back");
        List<Batch> batches = takePending(why);
        owner.dropped(cause);
        flush();
        batches.forEach(batch -> settle(batch, why));
        runIdleTasks();
    }

    /** Takes no further append: the disk cannot be trusted any more. */
    public void fail(Throwable cause) {
        if (failed) {
            return;
        }
        failed = true;
        KvorumException why = unknown("The node's disk failed. The write may or may not have been applied");
        List<Batch> batches = takePending(why);
        owner.failed(cause);
        batches.forEach(batch -> settle(batch, why));
        List<Rotation> waiting = List.copyOf(rotations);
        rotations.clear();
        waiting.forEach(one -> one.failed().accept(cause));
        runIdleTasks();
    }

    private List<Batch> takePending(KvorumException why) {
        List<Batch> batches = new ArrayList<>();
        if (flying != null) {
            batches.add(flying);
        }
        batches.addAll(queued);
        flying = null;
        queued.clear();
        pendingBytes = 0;
        pendingMemory.set(0);
        if (!batches.isEmpty()) {
            dropped.add(settledSequence + 1, nextSequence - 1, why);
            settledSequence = nextSequence - 1;
        }
        return batches;
    }

    private void settle(Batch batch, KvorumException why) {
        for (Consumer<Throwable> waiter : batch.waiters()) {
            try {
                waiter.accept(why);
            } catch (RuntimeException e) {
                // One waiter's bug must not keep the others waiting for ever.
                owner.callbackFailed(e);
            }
        }
    }

    private static KvorumException unknown(String detail) {
        return new KvorumException(FailureCode.OUTCOME_UNKNOWN, detail);
    }

    /** Switches to a new segment between two batches; everything committed before is then in older ones. */
    public void rotate(LongConsumer done, Consumer<Throwable> notDone) {
        rotate(new Rotation(writer::rotate, done, notDone));
    }

    /** The same, and the new segment and all that follow say this level. */
    public void raise(int to, Runnable done, Consumer<Throwable> notDone) {
        LongConsumer raised = segment -> {
            level = to;
            done.run();
        };
        rotate(new Rotation(() -> writer.raise(to), raised, notDone));
    }

    private void rotate(Rotation next) {
        Invariant.check(!failed, "a log that works", "a new segment after a failure");
        rotations.addLast(next);
        flush();
    }

    private void startRotation(Rotation current) {
        rotating = true;
        background.run(
                current.switching(),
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
                            current.failed().accept(cause);
                        }
                        flush();
                        runIdleTasks();
                    } else {
                        fail(cause);
                    }
                });
    }

    private void armSync() {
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

    /** Runs the task when nothing is queued, flying or rotating, or when the log failed and the kernel is done with it. */
    public void whenIdle(Runnable task) {
        whenIdle.add(task);
        flush();
        runIdleTasks();
    }

    /** Ends the fsync timer. */
    public void stop() {
        if (syncTimer != null) {
            syncTimer.cancel();
        }
    }

    /** Whose forms the lines may have. */
    public int level() {
        return level;
    }

    /** The last group commit that landed. */
    public long lastCommit() {
        return lastCommit;
    }

    /** The last record that has landed or was dropped. Callable from any thread. */
    public long settledSequence() {
        return settledSequence;
    }

    /** Bytes appended and not yet landed. */
    public long pendingBytes() {
        return pendingBytes;
    }

    /** What these take of the heap. Callable from any thread. */
    public long pendingMemory() {
        return pendingMemory.get();
    }
}

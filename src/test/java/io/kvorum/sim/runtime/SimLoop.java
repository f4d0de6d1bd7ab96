package io.kvorum.sim.runtime;

import io.kvorum.port.Background;
import io.kvorum.port.Scheduler;
import io.kvorum.testing.FaultyDisk.PowerLoss;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The event loop ({@link Scheduler}) and disk thread ({@link Background}) of one simulated process, both running on {@link SimTime}.
 *
 * <p>The process's tasks all pass through this class, which is how faults reach them: a paused loop defers its tasks, and a terminated loop
 * drops them. Each incarnation of a node gets a new loop, so no timer or callback survives a crash.
 */
public final class SimLoop implements Scheduler, Background {
    /** Handing a result from another thread to the loop takes between one and two times this long. */
    private static final long HOP_NANOS = 5_000;

    private final SimTime time;
    private final Random random;
    private final LongSupplier diskNanos;
    private final Consumer<Throwable> broken;
    /** The pending operations of the disk thread, which runs one at a time. */
    private final Queue<Runnable> diskWork = new ArrayDeque<>();
    /** Whether the next disk operation is already scheduled. */
    private boolean diskBusy;
    /** The tasks that became due during the current pause. */
    private final Queue<Runnable> whilePaused = new ArrayDeque<>();
    private boolean paused;
    private boolean ended;

    /**
     * Creates a running loop.
     *
     * @param diskNanos supplies the latency of each disk operation; it must exceed a thread hop, so that results arrive in order
     * @param broken receives whatever a task throws, including the {@link PowerLoss} that must crash the process
     */
    public SimLoop(SimTime time, Random random, LongSupplier diskNanos, Consumer<Throwable> broken) {
        this.time = time;
        this.random = random;
        this.diskNanos = diskNanos;
        this.broken = broken;
    }

    long nowNanos() {
        return time.nowNanos();
    }

    public boolean hasExpired() {
        return ended;
    }

    /** Drops all pending and future tasks, as when the process exits. */
    public void end() {
        ended = true;
    }

    /** Defers all tasks until {@link #resume}, like SIGSTOP or a long GC pause. */
    public void pause() {
        paused = true;
    }

    public boolean isPaused() {
        return paused;
    }

    /** Ends a pause, and enqueues the deferred tasks in their original order. */
    public void resume() {
        paused = false;
        whilePaused.forEach(this::later);
        whilePaused.clear();
    }

    /** Runs the task immediately, unless the loop is paused or terminated. */
    public void run(Runnable task) {
        if (ended) {
            return;
        }
        if (paused) {
            whilePaused.add(task);
            return;
        }
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            broken.accept(e);
        }
    }

    /** Enqueues the task behind those that are already due. */
    public void later(Runnable task) {
        time.after(0, () -> run(task));
    }

    @Override
    public Cancellable after(long delayMillis, Runnable task) {
        // A timer that fires during a pause becomes a deferred task, so cancelling its event is not enough.
        AtomicBoolean cancelled = new AtomicBoolean();
        Runnable unlessCancelled = () -> {
            if (!cancelled.get()) {
                task.run();
            }
        };
        SimTime.Cancel event = time.after(Math.max(0, delayMillis) * 1_000_000, () -> run(unlessCancelled));
        return () -> {
            cancelled.set(true);
            event.cancel();
        };
    }

    @Override
    public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
        diskWork.add(() -> perform(work, succeeded, failed, this::hop));
        if (!diskBusy) {
            nextDiskWork();
        }
    }

    /** Returns an executor for asynchronous kernel I/O, which has disk latency but bypasses the disk thread's queue. */
    public Background kernel() {
        return new Background() {
            @Override
            public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
                time.after(
                        diskNanos.getAsLong(),
                        () -> SimLoop.this.run(() -> perform(work, succeeded, failed, SimLoop.this::hop)));
            }
        };
    }

    /** Returns an extra background thread without latency. It draws no random numbers, so it does not shift a seed's other draws. */
    public Background sideThread() {
        return new Background() {
            @Override
            public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
                later(() -> perform(work, succeeded, failed, () -> 0));
            }
        };
    }

    private void nextDiskWork() {
        diskBusy = true;
        time.after(
                diskNanos.getAsLong(),
                () -> run(() -> {
                    diskWork.remove().run();
                    if (diskWork.isEmpty()) {
                        diskBusy = false;
                    } else {
                        nextDiskWork();
                    }
                }));
    }

    private <T> void perform(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed, LongSupplier hop) {
        T result;
        try {
            result = work.call();
        } catch (PowerLoss off) {
            throw off;
        } catch (Exception e) {
            time.after(hop.getAsLong(), () -> run(() -> failed.accept(e)));
            return;
        }
        time.after(hop.getAsLong(), () -> run(() -> succeeded.accept(result)));
    }

    private long hop() {
        return HOP_NANOS + random.nextInt((int) HOP_NANOS);
    }
}

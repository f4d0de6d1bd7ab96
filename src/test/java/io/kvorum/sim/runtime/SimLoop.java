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
    private final LongSupplier diskLatencyNanos;
    private final Consumer<Throwable> onUncaught;
    /** The pending operations of the disk thread, which runs one at a time. */
    private final Queue<Runnable> diskWork = new ArrayDeque<>();
    /** Whether the next disk operation is already scheduled. */
    private boolean diskBusy;
    /** The tasks that became due during the current pause. */
    private final Queue<Runnable> deferredTasks = new ArrayDeque<>();

    private LongSupplier turnMillis = () -> 0;
    private boolean paused;
    private boolean terminated;

    /**
     * Creates a running loop.
     *
     * @param diskLatencyNanos supplies the latency of each disk operation; it must exceed a thread hop, so that results arrive in order
     * @param onUncaught receives whatever a task throws, including the {@link PowerLoss} that must crash the process
     */
    public SimLoop(SimTime time, Random random, LongSupplier diskLatencyNanos, Consumer<Throwable> onUncaught) {
        this.time = time;
        this.random = random;
        this.diskLatencyNanos = diskLatencyNanos;
        this.onUncaught = onUncaught;
    }

    long nowNanos() {
        return time.nowNanos();
    }

    public boolean isTerminated() {
        return terminated;
    }

    /** Drops all pending and future tasks, as when the process exits. */
    public void terminate() {
        terminated = true;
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
        deferredTasks.forEach(this::enqueue);
        deferredTasks.clear();
    }

    /** Runs the task immediately, unless the loop is paused or terminated. */
    public void run(Runnable task) {
        if (terminated) {
            return;
        }
        if (paused) {
            deferredTasks.add(task);
            return;
        }
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            onUncaught.accept(e);
        }
    }

    /** Enqueues the task behind those that are already due. */
    public void enqueue(Runnable task) {
        time.schedule(0, () -> run(task));
    }

    /** Tasks take no virtual time, so an overload is imitated by a next turn that comes late. */
    public void delayTurns(LongSupplier millis) {
        turnMillis = millis;
    }

    @Override
    public void nextTurn(Runnable task) {
        after(turnMillis.getAsLong(), task);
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
        SimTime.Timer event = time.schedule(Math.max(0, delayMillis) * 1_000_000, () -> run(unlessCancelled));
        return () -> {
            cancelled.set(true);
            event.cancel();
        };
    }

    @Override
    public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
        diskWork.add(() -> perform(work, succeeded, failed, this::hopNanos));
        if (!diskBusy) {
            scheduleDiskWork();
        }
    }

    /** Returns an executor for asynchronous kernel I/O, which has disk latency but bypasses the disk thread's queue. */
    public Background kernel() {
        return new Background() {
            @Override
            public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
                time.schedule(
                        diskLatencyNanos.getAsLong(),
                        () -> SimLoop.this.run(() -> perform(work, succeeded, failed, SimLoop.this::hopNanos)));
            }
        };
    }

    /** Returns an extra background thread without latency. It draws no random numbers, so it does not shift a seed's other draws. */
    public Background sideThread() {
        return new Background() {
            @Override
            public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
                enqueue(() -> perform(work, succeeded, failed, () -> 0));
            }
        };
    }

    private void scheduleDiskWork() {
        diskBusy = true;
        time.schedule(
                diskLatencyNanos.getAsLong(),
                () -> run(() -> {
                    diskWork.remove().run();
                    if (diskWork.isEmpty()) {
                        diskBusy = false;
                    } else {
                        scheduleDiskWork();
                    }
                }));
    }

    private <T> void perform(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed, LongSupplier hopNanos) {
        T result;
        try {
            result = work.call();
        } catch (PowerLoss powerLoss) {
            throw powerLoss;
        } catch (Exception e) {
            time.schedule(hopNanos.getAsLong(), () -> run(() -> failed.accept(e)));
            return;
        }
        time.schedule(hopNanos.getAsLong(), () -> run(() -> succeeded.accept(result)));
    }

    private long hopNanos() {
        return HOP_NANOS + random.nextInt((int) HOP_NANOS);
    }
}

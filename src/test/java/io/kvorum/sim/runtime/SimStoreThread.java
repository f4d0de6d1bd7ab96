package io.kvorum.sim.runtime;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.port.Background;
import io.kvorum.port.Scheduler;
import io.kvorum.testing.Coverage;
import io.kvorum.testing.SimTable;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The disk engine's store thread and reader threads in one simulated process. Tasks run in FIFO order. The store thread and individual
 * reads stall at random, while the node's event loops keep running.
 */
public final class SimStoreThread implements Scheduler, Executor {
    private static final int TASKS_PER_STALL = 300;
    private static final int READS_PER_STALL = 25;
    private static final int MAX_STALL_MILLIS = 100;
    /** How long a node must be unresponsive before its peers can suspect it. */
    private static final long SILENCE_NANOS = 100_000_000;
    /** Stalls form a streak if they are at most this far apart, which is the time of a few disk operations. */
    private static final long STREAK_GAP_NANOS = 2_000_000;

    private static final int READS_PER_FAILURE = 4;
    private static final int WRITES_PER_REFUSAL = 3;

    private final SimLoop loop;
    private final Random random;
    private final Coverage coverage;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    /** Whether a task of the store thread is running. Table faults are injected only then. */
    private boolean isInTask;

    private boolean stallsEnabled = true;
    private long lastStallEndNanos;
    /** The total duration of the latest streak of stalls. */
    private long streakNanos;
    /** When the latest long streak reached {@link #SILENCE_NANOS}. */
    private long silentFromNanos;

    /** When that streak ends. */
    private long silentUntilNanos;

    public SimStoreThread(SimLoop loop, Random random, Coverage coverage) {
        this.loop = loop;
        this.random = random;
        this.coverage = coverage;
    }

    /** Stops injecting stalls, two of which in a row can exceed a short peer timeout. */
    public void disableStalls() {
        stallsEnabled = false;
    }

    /** Whether a streak of stalls was long enough for peers to suspect the node, and lasted beyond the given time. */
    public boolean hasStalledLongSince(long nanos) {
        return silentFromNanos <= loop.nowNanos() && silentUntilNanos > nanos;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (tasks.size() == 1) {
            scheduleNext();
        }
    }

    private void scheduleNext() {
        int stall = stallMillis(TASKS_PER_STALL, "store stalled");
        if (stall > 0) {
            recordStall(stall * 1_000_000L);
        }
        loop.after(stall, () -> {
            Runnable task = tasks.remove();
            if (!tasks.isEmpty()) {
                scheduleNext();
            }
            isInTask = true;
            try {
                task.run();
            } finally {
                isInTask = false;
            }
        });
    }

    private void recordStall(long nanos) {
        long now = loop.nowNanos();
        streakNanos = nanos + (now - lastStallEndNanos <= STREAK_GAP_NANOS ? streakNanos : 0);
        lastStallEndNanos = now + nanos;
        if (streakNanos >= SILENCE_NANOS) {
            silentFromNanos = lastStallEndNanos - (streakNanos - SILENCE_NANOS);
            silentUntilNanos = lastStallEndNanos;
        }
    }

    /**
     * Decides at random whether the current table call suffers the fault. Reads by checkers and prefetches never fail.
     *
     * @param onViolation is called if the node keeps running after a failed read
     */
    public boolean tryInject(SimTable.Fault fault, Consumer<Violation> onViolation) {
        boolean isRead = fault == SimTable.Fault.FAILED_READ;
        if (!isInTask || random.nextInt(isRead ? READS_PER_FAILURE : WRITES_PER_REFUSAL) > 0) {
            return false;
        }
        coverage.count("table " + fault);
        if (isRead) {
            // This timer fires only if the process is still alive.
            loop.after(
                    MAX_STALL_MILLIS,
                    () -> onViolation.accept(
                            new Violation(Promise.DAMAGE_IS_REPORTED, "a node outlived a failed read")));
        }
        return true;
    }

    private int stallMillis(int oneIn, String coveragePoint) {
        if (!stallsEnabled || random.nextInt(oneIn) > 0) {
            return 0;
        }
        coverage.count(coveragePoint);
        return 1 + random.nextInt(MAX_STALL_MILLIS);
    }

    @Override
    public Cancellable after(long delayMillis, Runnable task) {
        boolean[] cancelled = new boolean[1];
        loop.after(
                delayMillis,
                () -> execute(() -> {
                    if (!cancelled[0]) {
                        task.run();
                    }
                }));
        return () -> cancelled[0] = true;
    }

    /** Returns the process's disk thread, with callbacks on the store thread. */
    public Background disk() {
        return withCallbacksOnThisThread(loop, Runnable::run);
    }

    /** Returns the reader threads, whose reads can complete out of order. */
    public Background readers() {
        return withCallbacksOnThisThread(
                loop.kernel(), read -> loop.after(stallMillis(READS_PER_STALL, "read stalled"), read));
    }

    private Background withCallbacksOnThisThread(Background threads, Executor start) {
        return new Background() {
            @Override
            public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
                start.execute(() -> threads.run(
                        work,
                        result -> execute(() -> succeeded.accept(result)),
                        cause -> execute(() -> failed.accept(cause))));
            }
        };
    }
}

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

/** The thread of a store on disk, with its readers. It stalls now and then while the node's loops go on, and so do single reads. */
public final class SimStoreThread implements Scheduler, Executor {
    private static final int TASKS_PER_STALL = 300;
    private static final int READS_PER_STALL = 25;
    private static final int LONGEST_STALL_MILLIS = 100;
    /** Peers suspect no node that has been silent for less than this. */
    private static final long SILENCE_NANOS = 100_000_000;
    /** Stalls are in a row if no more than a few disk operations lie between them. */
    private static final long ROW_GAP_NANOS = 2_000_000;

    private static final int READS_PER_FAILURE = 4;
    private static final int WRITES_PER_REFUSAL = 3;

    private final SimLoop process;
    private final Random random;
    private final Coverage coverage;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean isInTask;
    private boolean stalls = true;
    private long lastStallEndNanos;
    /** The sum of the latest stalls in a row. */
    private long rowNanos;
    /** When the latest long row reached {@link #SILENCE_NANOS}. */
    private long silentFromNanos;

    private long silentUntilNanos;

    public SimStoreThread(SimLoop process, Random random, Coverage coverage) {
        this.process = process;
        this.random = random;
        this.coverage = coverage;
    }

    /** From now on neither the thread nor its readers stall. Two stalls in a row can outlast a short peer timeout. */
    public void endStalls() {
        stalls = false;
    }

    /** Whether stalls in a row have lasted long enough for peers to give up on the node, and went on after this time. */
    public boolean hasStalledLongSince(long nanos) {
        return silentFromNanos <= process.nowNanos() && silentUntilNanos > nanos;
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
            noteStall(stall * 1_000_000L);
        }
        process.after(stall, () -> {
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

    private void noteStall(long nanos) {
        long now = process.nowNanos();
        rowNanos = nanos + (now - lastStallEndNanos <= ROW_GAP_NANOS ? rowNanos : 0);
        lastStallEndNanos = now + nanos;
        if (rowNanos >= SILENCE_NANOS) {
            silentFromNanos = lastStallEndNanos - (rowNanos - SILENCE_NANOS);
            silentUntilNanos = lastStallEndNanos;
        }
    }

    /**
     * Draws whether a fault strikes this call of the table. The reads of judges and of prefetches never fail.
     *
     * @param broken hears of a node that goes on after a failed read
     */
    public boolean strikes(SimTable.Fault fault, Consumer<Violation> broken) {
        boolean isRead = fault == SimTable.Fault.FAILED_READ;
        if (!isInTask || random.nextInt(isRead ? READS_PER_FAILURE : WRITES_PER_REFUSAL) > 0) {
            return false;
        }
        coverage.count("table " + fault);
        if (isRead) {
            // The timers of a process that has ended do not run.
            process.after(
                    LONGEST_STALL_MILLIS,
                    () -> broken.accept(new Violation(Promise.DAMAGE_IS_REPORTED, "a node outlived a failed read")));
        }
        return true;
    }

    private int stallMillis(int rarity, String what) {
        if (!stalls || random.nextInt(rarity) > 0) {
            return 0;
        }
        coverage.count(what);
        return 1 + random.nextInt(LONGEST_STALL_MILLIS);
    }

    @Override
    public Cancellable after(long delayMillis, Runnable task) {
        boolean[] cancelled = new boolean[1];
        process.after(
                delayMillis,
                () -> execute(() -> {
                    if (!cancelled[0]) {
                        task.run();
                    }
                }));
        return () -> cancelled[0] = true;
    }

    /** The process's disk thread, which calls back here. */
    public Background disk() {
        return callingBack(process, Runnable::run);
    }

    /** Readers that overtake each other. */
    public Background readers() {
        return callingBack(process.kernel(), read -> process.after(stallMillis(READS_PER_STALL, "read stalled"), read));
    }

    private Background callingBack(Background threads, Executor start) {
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

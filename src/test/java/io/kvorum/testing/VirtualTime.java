package io.kvorum.testing;

import java.util.function.BooleanSupplier;

/**
 * Drives a {@link ManualClock} and its {@link ManualScheduler} together. Time advances in ticks of one millisecond, and each tick runs
 * the tasks that are due.
 */
public final class VirtualTime {
    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);

    public ManualClock clock() {
        return clock;
    }

    public ManualScheduler scheduler() {
        return scheduler;
    }

    /** Returns a deadline the given delay from now, in nanoseconds of the monotonic clock. */
    public long deadlineAfter(long millis) {
        return clock.nanoTime() + millis * 1_000_000;
    }

    /** Runs all due tasks, without advancing the clock. */
    public void runDue() {
        while (scheduler.runOne()) {
            // A task may schedule others that are due immediately.
        }
    }

    /** Advances the clock, and runs each task at its due time. */
    public void advance(long millis) {
        runUntil(() -> false, millis);
    }

    /**
     * Advances the clock until the condition holds. The condition is checked after every task and every tick.
     *
     * @return false if the timeout expired first
     */
    public boolean runUntil(BooleanSupplier condition, long timeoutMillis) {
        for (long elapsedMillis = 0; ; elapsedMillis++) {
            do {
                if (condition.getAsBoolean()) {
                    return true;
                }
            } while (scheduler.runOne());
            if (elapsedMillis == timeoutMillis) {
                return false;
            }
            clock.advanceMillis(1);
        }
    }

    /** Returns the number of pending timers. Any that remain after all work has completed are leaks. */
    public int pendingTimers() {
        return scheduler.pendingTasks();
    }
}

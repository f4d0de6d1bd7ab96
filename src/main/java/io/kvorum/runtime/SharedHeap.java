package io.kvorum.runtime;

import io.kvorum.port.Clock;
import io.kvorum.port.Heap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether the heap stays nearly full. Ordinary collections leave garbage behind, so they can only show that
 * there is room. If they do not, two full collections in a row must confirm it. Those pause the application, so they
 * are rationed. Thread-safe.
 */
public final class SharedHeap implements Heap {
    /** One for all nodes, so that they share its collections. */
    public static final Heap OF_THIS_JVM = new SharedHeap(new JvmHeapUsage(), new SystemClock(), SharedHeap::inThread);

    /** Above a full store in an otherwise empty heap, and below the point at which collectors begin to thrash. */
    private static final int FULL_PERCENT = 85;

    private static final int CONFIRMATIONS = 2;

    /** Collections take at most about this fraction of the time, unless the records grow fast. */
    private static final int PART_OF_TIME = 50;

    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Growth by this fraction of the heap cannot wait for the interval to end. */
    private static final int URGENT_PART_OF_HEAP = 50;

    /** The figures of a heap, in bytes. */
    interface Usage {
        long capacity();

        /** What is in use now, including all garbage. */
        long used();

        /** What the latest collection has left, which may include garbage. */
        long usedAfterCollection();

        /** Blocks for a full collection, and returns what is live. If in doubt, it returns less. */
        long measureLive();
    }

    private final Usage usage;
    private final Clock clock;
    private final Executor background;
    private int confirmations;
    private boolean isMeasuring;
    private long dueNanos;

    /** The net growth of all nodes' records since the last measurement began. */
    private long growth;

    SharedHeap(Usage usage, Clock clock, Executor background) {
        this.usage = usage;
        this.clock = clock;
        this.background = background;
        this.dueNanos = clock.nanoTime();
    }

    private static void inThread(Runnable task) {
        Thread thread = new Thread(task, "kvorum-heap-check");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public synchronized Pressure pressure(long grownBytes) {
        growth = Math.max(0, growth + grownBytes);
        long threshold = threshold();
        if (usage.used() < threshold || usage.usedAfterCollection() < threshold) {
            confirmations = 0;
            return Pressure.LOW;
        }
        if (!isMeasuring && isMeasurementDue()) {
            background.execute(this::measure);
            isMeasuring = true;
            growth = 0;
        }
        if (confirmations == CONFIRMATIONS) {
            return Pressure.HIGH;
        }
        return isMeasuring || confirmations > 0 ? Pressure.SUSPECTED : Pressure.LOW;
    }

    private long threshold() {
        return usage.capacity() / 100 * FULL_PERCENT;
    }

    private boolean isMeasurementDue() {
        return growth >= usage.capacity() / URGENT_PART_OF_HEAP
                || (clock.nanoTime() - dueNanos >= 0 && (growth > 0 || confirmations > 0));
    }

    private void measure() {
        long begunNanos = clock.nanoTime();
        boolean isFull = true; // if even the measurement runs out of memory
        try {
            isFull = usage.measureLive() >= threshold();
        } finally {
            measured(isFull, clock.nanoTime() - begunNanos);
        }
    }

    private synchronized void measured(boolean isFull, long tookNanos) {
        isMeasuring = false;
        confirmations = isFull ? Math.min(CONFIRMATIONS, confirmations + 1) : 0;
        dueNanos = clock.nanoTime() + Math.max(MIN_INTERVAL_NANOS, tookNanos * PART_OF_TIME);
    }
}

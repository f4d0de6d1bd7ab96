package io.kvorum.recipe;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures the age of a lease, by whichever clock has gone further. The monotonic clock stops while the machine sleeps, and the wall clock
 * can be set back. The age never shrinks. Thread-safe. This class is not intended for applications.
 */
public final class Stopwatch {
    private final LongSupplier wallMillis;
    private final LongSupplier nanoTime;
    private final long startMillis;
    private final long startNanos;

    /** The time that only the wall clock has counted. */
    private long sleptNanos;

    /** Starts now. */
    public Stopwatch(LongSupplier wallMillis, LongSupplier nanoTime) {
        this.wallMillis = wallMillis;
        this.nanoTime = nanoTime;
        this.startMillis = wallMillis.getAsLong();
        this.startNanos = nanoTime.getAsLong();
    }

    /** Returns the start by the monotonic clock. */
    public long startNanos() {
        return startNanos;
    }

    /** Returns the time since the start. */
    public synchronized long elapsedNanos() {
        long wallNanos = TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong() - startMillis);
        long awakeNanos = nanoTime.getAsLong() - startNanos;
        sleptNanos = Math.max(sleptNanos, wallNanos - awakeNanos);
        return awakeNanos + sleptNanos;
    }

    /** Returns the time since the start, in whole milliseconds. */
    public long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(elapsedNanos());
    }
}

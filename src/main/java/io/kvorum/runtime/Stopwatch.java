package io.kvorum.runtime;

import io.kvorum.port.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Measures the age of a lease, by whichever clock has gone further. The monotonic clock stops while the machine sleeps, and the wall clock
 * can be set back. The age never shrinks. Thread-safe.
 */
public final class Stopwatch {
    private final Clock clock;
    private final long startMillis;
    private final long startNanos;

    /** The time that only the wall clock has counted. */
    private long sleptNanos;

    /** Starts now. */
    public Stopwatch(Clock clock) {
        this.clock = clock;
        this.startMillis = clock.machineMillis();
        this.startNanos = clock.nanoTime();
    }

    /** The start by the monotonic clock. */
    public long startNanos() {
        return startNanos;
    }

    public synchronized long elapsedNanos() {
        long wallNanos = TimeUnit.MILLISECONDS.toNanos(clock.machineMillis() - startMillis);
        long awakeNanos = clock.nanoTime() - startNanos;
        sleptNanos = Math.max(sleptNanos, wallNanos - awakeNanos);
        return awakeNanos + sleptNanos;
    }

    public long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(elapsedNanos());
    }
}

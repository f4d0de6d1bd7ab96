package io.kvorum.sim.runtime;

import io.kvorum.port.Clock;

/**
 * The clocks of one simulated machine. The monotonic clock is exactly {@link SimTime}. The wall clock adds an offset, which faults change
 * to inject skew and jumps. Neither clock drifts.
 */
public final class SimClock implements Clock {
    /** The true wall-clock time at the start of every run. */
    private static final long ORIGIN_MILLIS = 1_763_846_033_123L;

    private final SimTime time;
    /** How far the wall clock is ahead of the true time; negative if it is behind. */
    private long skewMillis;
    private long largestSkewMillis;
    /** When the wall clock last jumped backwards, or -1 if it never has. */
    private long setBackNanos = -1;

    public SimClock(SimTime time) {
        this.time = time;
    }

    /** Makes the wall clock jump to this offset from the true time. An offset of 0 corrects it. */
    public void skew(long millis) {
        setBackNanos = millis < skewMillis ? time.nowNanos() : setBackNanos;
        skewMillis = millis;
        largestSkewMillis = Math.max(largestSkewMillis, Math.abs(millis));
    }

    /** Whether the wall clock has jumped backwards at or after the given virtual time. */
    public boolean wasSetBackSince(long nanos) {
        return setBackNanos >= nanos;
    }

    /** Returns the largest absolute offset that the wall clock has had. */
    public long largestSkewMillis() {
        return largestSkewMillis;
    }

    @Override
    public long wallMillis() {
        return ORIGIN_MILLIS + time.nowNanos() / 1_000_000 + skewMillis;
    }

    @Override
    public long nanoTime() {
        return time.nowNanos();
    }
}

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
    private long offsetMillis;

    private long maxOffsetMillis;
    /** When the wall clock last jumped backwards, or -1 if it never has. */
    private long lastSetBackNanos = -1;

    public SimClock(SimTime time) {
        this.time = time;
    }

    /** Makes the wall clock jump to this offset from the true time. An offset of 0 corrects it. */
    public void setOffset(long millis) {
        lastSetBackNanos = millis < offsetMillis ? time.nowNanos() : lastSetBackNanos;
        offsetMillis = millis;
        maxOffsetMillis = Math.max(maxOffsetMillis, Math.abs(millis));
    }

    /** Whether the wall clock has jumped backwards at or after the given virtual time. */
    public boolean wasSetBackSince(long nanos) {
        return lastSetBackNanos >= nanos;
    }

    /** Returns the largest absolute offset that the wall clock has had. */
    public long maxOffsetMillis() {
        return maxOffsetMillis;
    }

    @Override
    public long wallMillis() {
        return ORIGIN_MILLIS + time.nowNanos() / 1_000_000 + offsetMillis;
    }

    @Override
    public long nanoTime() {
        return time.nowNanos();
    }
}

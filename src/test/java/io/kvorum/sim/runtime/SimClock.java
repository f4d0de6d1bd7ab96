package io.kvorum.sim.runtime;

import io.kvorum.port.Clock;

/** One machine's clocks: the wall clock may be wrong, the monotonic one is not. */
public final class SimClock implements Clock {
    private static final long ORIGIN_MILLIS = 1_763_846_033_123L;

    private final SimTime time;
    private long skewMillis;
    private long largestSkewMillis;
    private long setBackNanos = -1;

    public SimClock(SimTime time) {
        this.time = time;
    }

    public void skew(long millis) {
        setBackNanos = millis < skewMillis ? time.nowNanos() : setBackNanos;
        skewMillis = millis;
        largestSkewMillis = Math.max(largestSkewMillis, Math.abs(millis));
    }

    /** Whether it was set back at any time since then. */
    public boolean wasSetBackSince(long nanos) {
        return setBackNanos >= nanos;
    }

    /** By how much it was off at the most, so far. */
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

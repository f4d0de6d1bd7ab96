package io.kvorum.testing;

import io.kvorum.port.Clock;

/** A fake {@link Clock} whose wall time and monotonic time advance only when the test advances them. */
public final class ManualClock implements Clock {
    private long wallMillis = 1_763_846_033_123L;
    private long nanoTime;

    @Override
    public long wallMillis() {
        return wallMillis;
    }

    @Override
    public long nanoTime() {
        return nanoTime;
    }

    /** Advances both the wall clock and the monotonic clock. */
    public void advanceMillis(long millis) {
        wallMillis += millis;
        nanoTime += millis * 1_000_000;
    }

    /** Advances only the monotonic clock, for steps below the wall clock's resolution of a millisecond. */
    public void advanceMicros(long micros) {
        nanoTime += micros * 1_000;
    }

    /** Steps the wall clock forward or backward, without affecting the monotonic clock. */
    public void setWallMillis(long millis) {
        wallMillis = millis;
    }
}

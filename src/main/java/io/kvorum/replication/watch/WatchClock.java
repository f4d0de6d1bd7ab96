package io.kvorum.replication.watch;

import io.kvorum.port.Clock;

/**
 * The node's clock, together with the latest time that the views have read from it. Values that the views treated as
 * expired stay out of them if the clock is set back.
 */
final class WatchClock implements Clock {
    private final Clock clock;
    private long latestMillis;

    WatchClock(Clock clock) {
        this.clock = clock;
    }

    @Override
    public long wallMillis() {
        long now = clock.wallMillis();
        latestMillis = Math.max(latestMillis, now);
        return now;
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    /** The latest time ever read. No view lacks a value because of an expiry after this time. */
    long latestMillis() {
        return Math.max(wallMillis(), latestMillis);
    }
}

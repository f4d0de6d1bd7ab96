package io.kvorum.cli.cluster;

import io.kvorum.port.Clock;
import java.util.concurrent.TimeUnit;

/** When a {@code --wait} gives up: after the time that the user has set, or else after ten minutes without progress. */
final class WaitLimit {
    static final int IDLE_SECONDS = 600;

    private final Clock clock;
    private final long seconds;
    private final boolean isTotal;
    private long sinceNanos;

    private WaitLimit(Clock clock, long seconds, boolean isTotal) {
        this.clock = clock;
        this.seconds = seconds;
        this.isTotal = isTotal;
        this.sinceNanos = clock.nanoTime();
    }

    static WaitLimit total(Clock clock, long seconds) {
        return new WaitLimit(clock, seconds, true);
    }

    static WaitLimit withoutProgress(Clock clock) {
        return new WaitLimit(clock, IDLE_SECONDS, false);
    }

    long seconds() {
        return seconds;
    }

    void progressed(long secondsAgo) {
        if (!isTotal && secondsAgo < waitedSeconds()) {
            sinceNanos = clock.nanoTime() - TimeUnit.SECONDS.toNanos(secondsAgo);
        }
    }

    boolean isOver() {
        return waitedSeconds() >= seconds;
    }

    private long waitedSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime() - sinceNanos);
    }

    /** The phrase that follows "Timed out after". */
    @Override
    public String toString() {
        return seconds + (isTotal ? " s" : " s without progress");
    }
}

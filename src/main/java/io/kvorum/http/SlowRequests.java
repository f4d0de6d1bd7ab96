package io.kvorum.http;

import io.kvorum.port.Clock;
import java.util.concurrent.TimeUnit;

/**
 * The filter that decides which requests are logged as slow. It is rate-limited, so that logging does not slow a node
 * further when every request is slow. Used on one event loop.
 */
final class SlowRequests {
    private static final int LINES_PER_SECOND = 10;

    private final long slowNanos;
    private final Clock clock;
    private long secondBeganNanos;
    private int linesInSecond;
    private long skipped;

    /** @param slowMillis 0 if no request counts as slow */
    SlowRequests(long slowMillis, Clock clock) {
        this.slowNanos = slowMillis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(slowMillis);
        this.clock = clock;
        this.secondBeganNanos = clock.nanoTime();
    }

    /** Whether to log a request that took the given time. */
    boolean admit(long nanos) {
        if (nanos < slowNanos) {
            return false;
        }
        long now = clock.nanoTime();
        if (now - secondBeganNanos >= TimeUnit.SECONDS.toNanos(1)) {
            secondBeganNanos = now;
            linesInSecond = 0;
        }
        if (linesInSecond == LINES_PER_SECOND) {
            skipped++;
            return false;
        }
        linesInSecond++;
        return true;
    }

    /** Returns the number of slow requests that were not logged since the last call. */
    long takeSkipped() {
        long taken = skipped;
        skipped = 0;
        return taken;
    }
}

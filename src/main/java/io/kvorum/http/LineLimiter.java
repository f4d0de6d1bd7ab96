package io.kvorum.http;

import io.kvorum.port.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Limits the rate of one kind of log line. When every request is slow or refused, the log must stay readable, and must
 * not slow the node further. Used on one event loop.
 */
final class LineLimiter {
    private static final int LINES_PER_SECOND = 10;

    private final Clock clock;
    private long secondBeganNanos;
    private int linesInSecond;
    private long skipped;

    LineLimiter(Clock clock) {
        this.clock = clock;
        this.secondBeganNanos = clock.nanoTime();
    }

    /** Returns whether to write another line, and otherwise counts it as skipped. */
    boolean tryAcquire() {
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

    /** Returns the field that counts the lines skipped since the last call; empty if there were none. */
    String takeSkippedField() {
        long taken = skipped;
        skipped = 0;
        return taken == 0 ? "" : " skipped=" + taken;
    }
}

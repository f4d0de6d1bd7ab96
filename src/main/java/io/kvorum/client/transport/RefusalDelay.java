package io.kvorum.client.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A leaky bucket that delays the failure of calls that found the wait queues full. Callers that retry at once would
 * otherwise spin on the event loop, and leave it no time for the calls that were accepted. Thread-safe.
 */
final class RefusalDelay {
    private static final long SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier nanoTime;
    private long lastDueNanos;

    RefusalDelay(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.lastDueNanos = nanoTime.getAsLong();
    }

    /** Returns how long to delay the next failure. */
    synchronized long nextMillis() {
        long now = nanoTime.getAsLong();
        long delay = Math.min(LONGEST_NANOS, Math.max(0, lastDueNanos - now) + SPACING_NANOS);
        lastDueNanos = now + delay;
        return TimeUnit.NANOSECONDS.toMillis(delay);
    }
}

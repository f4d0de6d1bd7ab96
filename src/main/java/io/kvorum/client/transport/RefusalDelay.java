package io.kvorum.client.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Paces the refusals of calls that found the wait queues full, as a leaky bucket does. Callers that retry at once would otherwise spin on
 * the event loop, and leave it no time for the calls that were accepted. Callable from any thread.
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

    /** How long the next refusal is held back. */
    synchronized long nextMillis() {
        long now = nanoTime.getAsLong();
        long delay = Math.min(LONGEST_NANOS, Math.max(0, lastDueNanos - now) + SPACING_NANOS);
        lastDueNanos = now + delay;
        return TimeUnit.NANOSECONDS.toMillis(delay);
    }
}

package io.kvorum.client.transport;

import java.util.concurrent.TimeUnit;

/**
 * Estimates how long requests queue at one endpoint, as the time by which they exceed the fastest ones. A saturated
 * cluster completes no call sooner for receiving it sooner, so calls may as well wait for a larger batch. A distant
 * endpoint or a slow disk makes even the fastest request slow, and therefore causes no extra wait. Confined to one
 * context.
 */
final class QueueingDelay {
    static final long MIN_LINGER_MILLIS = 10;
    static final long MAX_LINGER_MILLIS = 50;

    /** Each sample moves the estimate by an eighth of the difference. */
    private static final int SMOOTHING = 8;

    /** The fastest time grows by this fraction with each request, so that it follows a route that has become longer. */
    private static final int AGING = 1024;

    private long fastestReadNanos = Long.MAX_VALUE / 2;
    private long fastestWriteNanos = Long.MAX_VALUE / 2;
    private long smoothedNanos;

    /** Records the duration of a request. */
    void record(boolean onlyReads, long tookNanos) {
        long before = onlyReads ? fastestReadNanos : fastestWriteNanos;
        long fastest = Math.min(tookNanos, before + before / AGING);
        if (onlyReads) {
            fastestReadNanos = fastest;
        } else {
            fastestWriteNanos = fastest;
        }
        // A single pause must not outweigh the requests that follow it.
        long queued = Math.min(tookNanos - fastest, TimeUnit.MILLISECONDS.toNanos(MAX_LINGER_MILLIS));
        smoothedNanos += (queued - smoothedNanos) / SMOOTHING;
    }

    /** How long queued calls wait for the requests in flight, before those count as slow. */
    long lingerMillis() {
        long millis = TimeUnit.NANOSECONDS.toMillis(2 * smoothedNanos);
        return Math.max(MIN_LINGER_MILLIS, Math.min(MAX_LINGER_MILLIS, millis));
    }
}

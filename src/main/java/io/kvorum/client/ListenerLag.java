package io.kvorum.client;

import java.util.concurrent.TimeUnit;

/**
 * An estimate of how long a {@code synced} event has waited behind slow listeners. Socket buffers can hold hours of
 * events, so an event that is applied now may have been sent long ago.
 */
final class ListenerLag {
    /**
     * The usual interval between a node's {@code synced} events. Any time that listeners take beyond it is lag. With the
     * longest interval here, the lag of a slightly slow listener would grow unnoticed.
     */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(3_500);

    /** A consumer that was idle for this long has no backlog. */
    private static final long CAUGHT_UP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private long lagNanos;
    private long lastSyncedNanos;

    /** The time spent in listeners since the last {@code synced}. */
    private long busyNanos;

    ListenerLag(long nowNanos) {
        this.lastSyncedNanos = nowNanos;
    }

    void listenersTook(long nanos) {
        busyNanos += nanos;
    }

    /** Records a {@code synced} event, and returns its lag in nanoseconds. */
    long synced(long nowNanos) {
        long idleNanos = nowNanos - lastSyncedNanos - busyNanos;
        lagNanos = idleNanos >= CAUGHT_UP_NANOS ? 0 : Math.max(0, lagNanos + busyNanos - INTERVAL_NANOS);
        lastSyncedNanos = nowNanos;
        busyNanos = 0;
        return lagNanos;
    }
}

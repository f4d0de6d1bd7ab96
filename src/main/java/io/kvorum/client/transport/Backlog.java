package io.kvorum.client.transport;

/** Judges the calls that wait in a {@link Limiter}. All clients run {@code src/clients/backlog-cases.json}. Times are in milliseconds. */
final class Backlog {
    /** Calls that join a backlog within this time belong to a burst. */
    private static final long BURST_MILLIS = 3000;

    /** A backlog has ended, or has met an outage, if it has not moved for this long. */
    private static final long STANDSTILL_MILLIS = 2000;

    private static final int SMOOTHING = 8;

    /** The moving average of the time that calls have taken. */
    private double latency;

    /** The same for what two calls in a row have taken, which a cold start or one pause cannot raise. */
    private double lastingLatency;

    private double beganAt = Double.NEGATIVE_INFINITY;
    private double movedAt = Double.NEGATIVE_INFINITY;

    double latency() {
        return latency;
    }

    /** @param latencyBefore the {@link #latency} when the call was sent */
    void recordServed(long took, double latencyBefore) {
        latency += (took - latency) / SMOOTHING;
        lastingLatency += (Math.min((double) took, latencyBefore) - lastingLatency) / SMOOTHING;
    }

    /** Records that a call was served while others waited for room. */
    void recordMove(long now) {
        if (now - movedAt > STANDSTILL_MILLIS) {
            beganAt = (double) now;
        }
        movedAt = (double) now;
    }

    /**
     * Records that a call was served while none waited. The backlog ends if that was so ever since the call was sent. In an
     * overload, refusals may empty the queue too, but not for a whole round trip.
     */
    void recordEmpty(long sentAt) {
        if (sentAt >= movedAt) {
            movedAt = Double.NEGATIVE_INFINITY;
        }
    }

    /** Records that a node could not start a call in time. The calls that join from now on belong to no burst. */
    void recordRefusal(long now) {
        recordMove(now);
        beganAt = Math.min(beganAt, (double) (now - BURST_MILLIS));
    }

    /** A call that left at its last moment would waste a node's work, and end in doubt. */
    boolean isTooLate(long joinedAt, long left) {
        return movedAt > joinedAt && left < 2 * lastingLatency;
    }

    /** Whether a call is held up by an overload, and not by a burst or an outage. */
    boolean isOverload(long joinedAt, long now) {
        return joinedAt - beganAt >= BURST_MILLIS && now - movedAt <= STANDSTILL_MILLIS;
    }
}

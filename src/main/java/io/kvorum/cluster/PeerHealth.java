package io.kvorum.cluster;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The failure detector for one peer, which decides from the outcomes of calls whether to send the next one.
 *
 * <p>A single failure marks the peer <em>down</em>, so that a dead peer costs one timeout rather than one per request.
 * While the peer is down, one call is let through as a <em>probe</em> after each backoff delay, and a success marks the
 * peer up again. A peer that stops responding becomes {@linkplain #isSuspected suspected} long before any call times
 * out.
 *
 * <p>Not thread-safe, except for {@link #reachable}. Times are nanoseconds of the monotonic clock.
 */
public final class PeerHealth {
    /**
     * The minimum time without a response before a peer is suspected. A healthy peer may pause for less, for garbage
     * collection for example.
     */
    private static final long MIN_SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A peer is suspected after this many round-trip times without a response. */
    private static final int ROUND_TRIPS = 4;
    /** Each call moves the smoothed round-trip time by an eighth of its difference, as in TCP. */
    private static final int SMOOTHING = 8;

    private final Backoff backoff;
    /** Written by the owner, and also read by metrics scrapes. */
    private volatile boolean down;

    private boolean probing;

    /** While the peer is down: when the next probe may be sent or, if a probe is in flight, when it counts as lost. */
    private long nextProbeNanos;

    private int failedProbes;
    private int consecutiveFailures;
    private boolean everContacted;
    private long lastContactNanos;

    private int awaitedCalls;
    /** While calls are pending: since when the peer has not responded to any call. */
    private long silentSinceNanos;

    private long roundTripNanos;

    /** @param backoff the delay after each failed probe. Its maximum is also the timeout for a lost probe */
    public PeerHealth(Backoff backoff) {
        this.backoff = backoff;
    }

    /** Records a response. Even a refusal proves that the peer is up. */
    public void succeeded(long nowNanos) {
        presumeUp();
        everContacted = true;
        lastContactNanos = nowNanos;
        silentSinceNanos = nowNanos;
    }

    /** Records the start of a call to which a healthy peer responds quickly. {@link #callEnded} must follow. */
    public void callBegan(long nowNanos) {
        if (awaitedCalls++ == 0) {
            silentSinceNanos = nowNanos;
        }
    }

    /** Records that a call announced with {@link #callBegan} has succeeded or failed. */
    public void callEnded() {
        awaitedCalls--;
    }

    /** Records the round-trip time of a call that the peer served without waiting for another node. */
    public void measured(long nanos) {
        roundTripNanos += (nanos - roundTripNanos) / SMOOTHING;
    }

    /**
     * Whether calls are pending and the peer has not responded for much longer than usual. Any response ends the
     * suspicion.
     */
    public boolean isSuspected(long nowNanos) {
        return awaitedCalls > 0
                && nowNanos - silentSinceNanos > Math.max(MIN_SILENCE_NANOS, ROUND_TRIPS * roundTripNanos);
    }

    /** Marks the peer up and clears its failures, for example because another node has reached it. */
    public void presumeUp() {
        down = false;
        probing = false;
        failedProbes = 0;
        consecutiveFailures = 0;
    }

    /** Records that a call could not reach the peer, or timed out. */
    public void failed(long nowNanos) {
        consecutiveFailures++;
        if (down && !probing) {
            // A straggler sent before the peer went down: it tells nothing new and must not lengthen the backoff.
            return;
        }
        down = true;
        probing = false;
        failedProbes++;
        nextProbeNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(backoff.delayMillis(failedProbes));
    }

    /**
     * Whether a call may be sent to the peer now. While the peer is down, true makes this call the probe. No other call
     * is then allowed until the probe's outcome is reported, or the maximum backoff has passed.
     */
    public boolean tryAdmitCall(long nowNanos) {
        if (!down) {
            return true;
        }
        if (nowNanos - nextProbeNanos < 0) {
            return false;
        }
        probing = true;
        nextProbeNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(backoff.maxMillis());
        return true;
    }

    /** Whether the last outcome was a success; true before the first. Callable from any thread. */
    public boolean reachable() {
        return !down;
    }

    /** When the peer last responded, on the monotonic clock; empty if it never has. */
    public OptionalLong lastContactNanos() {
        return everContacted ? OptionalLong.of(lastContactNanos) : OptionalLong.empty();
    }

    /** Failures reported since the last success. */
    public int consecutiveFailures() {
        return consecutiveFailures;
    }
}

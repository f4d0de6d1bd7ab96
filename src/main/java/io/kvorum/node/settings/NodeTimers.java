package io.kvorum.node.settings;

import io.kvorum.port.Clock;
import io.kvorum.runtime.SystemClock;

/**
 * A node's fixed time intervals, which no setting changes. Tests of whole nodes shorten them.
 *
 * @param tickMillis the interval of the coordinator's background work
 * @param farewellMillis how long a stopping server keeps responding, so that busy clients learn that their connections
 *     are closing
 * @param peerStartupWaitMillis the maximum time that a request waits for peers that may have just started; see
 *     {@code PeerStartupWait}
 * @param warmUpMillis the maximum time that a restarted node delays a rolling restart while it warms up; see
 *     {@code WarmUp}
 * @param applicationStopMillis the maximum time that a node in a closing Vert.x waits for the application's verticles to stop
 * @param clock the node's clock, which tests move forward instead of waiting
 */
public record NodeTimers(
        long tickMillis,
        long farewellMillis,
        long peerStartupWaitMillis,
        long warmUpMillis,
        long applicationStopMillis,
        Clock clock) {
    public static final NodeTimers DEFAULT = new NodeTimers(500, 250, 2_000, 10_000, 20_000);

    /** Intervals on the system's clock. */
    public NodeTimers(
            long tickMillis,
            long farewellMillis,
            long peerStartupWaitMillis,
            long warmUpMillis,
            long applicationStopMillis) {
        this(tickMillis, farewellMillis, peerStartupWaitMillis, warmUpMillis, applicationStopMillis, new SystemClock());
    }

    /** How long an idle node may delay its readiness; see {@code ReadinessWait}. */
    public long readinessWaitMillis() {
        return 5 * peerStartupWaitMillis;
    }
}

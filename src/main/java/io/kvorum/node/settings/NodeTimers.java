package io.kvorum.node.settings;

/**
 * Waits of a node that no setting changes. Tests of whole nodes shorten them.
 *
 * @param tickMillis between two rounds of the coordinator's background work
 * @param farewellMillis how long a stopping server goes on answering, so that busy clients hear that their connections end
 * @param peerStartupWaitMillis the longest that a request waits for nodes that may have started; see {@code PeerStartupWait}
 * @param warmUpMillis the longest that a restarted node holds up a rolling restart while it is cold; see {@code WarmUp}
 */
public record NodeTimers(long tickMillis, long farewellMillis, long peerStartupWaitMillis, long warmUpMillis) {
    public static final NodeTimers DEFAULT = new NodeTimers(500, 250, 2_000, 10_000);
}

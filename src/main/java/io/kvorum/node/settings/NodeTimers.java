package io.kvorum.node.settings;

/**
 * Waits of a node that no setting changes. Tests of whole nodes shorten them.
 *
 * @param tickMillis between two rounds of the coordinator's background work
 * @param farewellMillis how long a stopping server goes on answering, so that busy clients hear that their connections end
 * @param quorumWaitMillis the longest that a request waits for nodes that may have started; see {@code QuorumWait}
 */
public record NodeTimers(long tickMillis, long farewellMillis, long quorumWaitMillis) {
    public static final NodeTimers DEFAULT = new NodeTimers(500, 250, 2_000);
}

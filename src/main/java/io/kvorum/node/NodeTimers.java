package io.kvorum.node;

/**
 * Waits of a node that no setting changes. Tests of whole nodes shorten them.
 *
 * @param tickMillis between two rounds of the coordinator's background work
 * @param farewellMillis how long a stopping server goes on answering, so that busy clients hear that their connections end
 */
public record NodeTimers(long tickMillis, long farewellMillis) {
    public static final NodeTimers DEFAULT = new NodeTimers(500, 250);
}

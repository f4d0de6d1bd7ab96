package io.kvorum.replication;

/**
 * With how many requests under way a coordinator defers the calls that no quorum needs, see {@link DeferredCalls}. No user sets these;
 * the simulation lowers them, because it has few clients.
 *
 * @param writes from so many on, the copies beyond W are deferred
 * @param reads from so many on, the fetches that only serve read repair are deferred
 */
public record BusyThresholds(int writes, int reads) {
    public static final BusyThresholds DEFAULT = new BusyThresholds(8, 4);
}

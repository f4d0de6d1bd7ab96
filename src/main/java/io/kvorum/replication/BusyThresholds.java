package io.kvorum.replication;

/**
 * From what load on a coordinator saves calls, see {@link DeferredCalls}. No user sets these; the simulation lowers them, because it
 * has few clients and keys.
 *
 * @param writes from so many on, the copies beyond W are deferred; from so many keys with rounds on, steps are combined
 * @param reads from so many on, the fetches that only serve read repair are deferred
 * @param sections with records in so many sections of the ring, anti-entropy splits those that differ before it fetches records
 */
public record BusyThresholds(int writes, int reads, int sections) {
    public static final BusyThresholds DEFAULT = new BusyThresholds(8, 4, 512);
}

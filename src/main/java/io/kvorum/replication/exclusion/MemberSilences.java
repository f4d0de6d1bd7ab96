package io.kvorum.replication.exclusion;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The members with which no call has succeeded in either direction since they were found to be down. While all members
 * are up, a call costs one look at an empty map. Callable from any thread.
 */
public final class MemberSilences {

    private final Map<String, Long> sinceNanos = new ConcurrentHashMap<>();

    /** Begins the member's silence, unless it has begun already. */
    public void begin(String node, long nowNanos) {
        sinceNanos.putIfAbsent(node, nowNanos);
    }

    /** Ends the member's silence, because a call from it or to it has succeeded. */
    public void end(String node) {
        if (!sinceNanos.isEmpty()) {
            sinceNanos.remove(node);
        }
    }

    /** When the member's silence began, on the monotonic clock; null if it is not silent. */
    public Long sinceNanos(String node) {
        return sinceNanos.get(node);
    }
}

package io.kvorum.replication.moves;

import io.kvorum.replication.Layout;
import io.kvorum.ring.KeyRanges;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Detects when nodes have been down for so long that the current move should be called off. */
final class Outages {
    /**
     * How long requests may fail for lack of a quorum in the next layout. A shorter pause of a node does not waste the
     * keys copied so far.
     */
    private static final long WITHOUT_QUORUM_NANOS = TimeUnit.SECONDS.toNanos(3);

    /**
     * How long any node may be down, which is longer than a restart. Expired values are not removed during a move, so
     * it must not wait forever.
     */
    private static final long WITHOUT_NODE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private long quorumSeenNanos;
    private long allSeenNanos;
    private boolean isTooLong;

    /** Checks which nodes are reachable. Call this twice a second. */
    void observe(Layout layout, Predicate<String> reachable, long nowNanos) {
        Set<String> up =
                layout.isMoving() ? layout.nodes().stream().filter(reachable).collect(Collectors.toSet()) : Set.of();
        boolean allAreUp = !layout.isMoving() || up.size() == layout.nodes().size();
        if (allAreUp) {
            allSeenNanos = nowNanos;
        }
        if (allAreUp || hasQuorums(layout.next(), up)) {
            quorumSeenNanos = nowNanos;
        }
        isTooLong = nowNanos - quorumSeenNanos >= WITHOUT_QUORUM_NANOS || nowNanos - allSeenNanos >= WITHOUT_NODE_NANOS;
    }

    private static boolean hasQuorums(Layout layout, Set<String> up) {
        Map<String, KeyRanges> holding = up.stream().collect(Collectors.toMap(node -> node, node -> KeyRanges.ALL));
        return layout.isCoveredBy(holding, spec -> Math.max(spec.majority(), Math.max(spec.w(), spec.r())));
    }

    /** Restarts both timeouts, when a move has begun or ended, or this node has started. */
    void reset(long nowNanos) {
        quorumSeenNanos = nowNanos;
        allSeenNanos = nowNanos;
        isTooLong = false;
    }

    boolean isTooLong() {
        return isTooLong;
    }
}

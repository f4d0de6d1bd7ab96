package io.kvorum.replication.moves;

import io.kvorum.replication.Layout;
import io.kvorum.ring.KeyRanges;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Detects when nodes have been down for so long that a move should no longer wait for them. */
final class Outages {
    /**
     * How long requests may fail for lack of a quorum in the next layout. A shorter pause of a node does not waste the
     * keys copied so far.
     */
    private static final long WITHOUT_QUORUM_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How long a move waits for a member before it begins. One failed call should not cause additional copying. */
    private static final long BEFORE_MOVE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * How long a running move waits for a node, which is longer than a restart. Expired values are not removed during a
     * move, so it must not wait forever.
     */
    private static final long DURING_MOVE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Map<String, Long> downSinceNanos = new HashMap<>();
    private long quorumSeenNanos;
    private long resetNanos;
    private long nowNanos;
    private boolean isMoving;

    /** Checks which nodes are reachable. Call this twice a second. */
    void observe(Layout layout, Predicate<String> reachable, long observedNanos) {
        nowNanos = observedNanos;
        isMoving = layout.isMoving();
        Set<String> down = layout.nodes().stream().filter(reachable.negate()).collect(Collectors.toSet());
        downSinceNanos.keySet().retainAll(down);
        down.forEach(node -> downSinceNanos.putIfAbsent(node, nowNanos));
        if (!isMoving || down.isEmpty() || hasQuorums(layout.next(), down)) {
            quorumSeenNanos = nowNanos;
        }
    }

    private static boolean hasQuorums(Layout layout, Set<String> down) {
        Map<String, KeyRanges> holding = layout.nodes().stream()
                .filter(node -> !down.contains(node))
                .collect(Collectors.toMap(node -> node, node -> KeyRanges.ALL));
        return layout.isCoveredBy(holding, MoveQuorums::ofRequests);
    }

    /** Restarts the timeouts of a running move, when a move has begun or ended, or this node has started. */
    void reset(boolean moving, long observedNanos) {
        isMoving = moving;
        nowNanos = observedNanos;
        quorumSeenNanos = observedNanos;
        resetNanos = observedNanos;
    }

    /** Whether the next layout has lacked a quorum for so long that the move should be called off. */
    boolean lacksQuorum() {
        return nowNanos - quorumSeenNanos >= WITHOUT_QUORUM_NANOS;
    }

    /** Whether the node has been down for so long that the running move, or else the next one, should not wait for it. */
    boolean isOverdue(String node) {
        return isMoving
                ? isDownFor(node, DURING_MOVE_NANOS) && nowNanos - resetNanos >= DURING_MOVE_NANOS
                : isDown(node);
    }

    /** Whether more than a passing failure keeps the node from responding. */
    boolean isDown(String node) {
        return isDownFor(node, BEFORE_MOVE_NANOS);
    }

    private boolean isDownFor(String node, long nanos) {
        Long since = downSinceNanos.get(node);
        return since != null && nowNanos - since >= nanos;
    }
}

package io.kvorum.replication.moves;

import io.kvorum.cluster.VoterList;
import io.kvorum.replication.Layout;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Measures how long nodes have been down, and how long a move has therefore failed requests. */
final class Outages {
    /** How long a move waits for a member before it begins. One failed call should not cause additional copying. */
    static final Duration BEFORE_MOVE = Duration.ofSeconds(5);

    /** How long requests may fail because of a move. A shorter pause of a node does not waste the keys copied so far. */
    private static final Duration WITHOUT_QUORUM = Duration.ofSeconds(3);

    /**
     * The same after an outage of the current layout. Its requests have been failing anyway, and nodes that went down
     * together seldom return within seconds of each other.
     */
    private static final Duration WITHOUT_QUORUM_AFTER_OUTAGE = Duration.ofMinutes(1);

    /** How long a node must stay up before a move forgets its downtime. A node in a crash loop responds now and then. */
    private static final Duration UNTIL_RECOVERED = Duration.ofMinutes(5);

    private final Map<String, Long> downSinceNanos = new HashMap<>();
    /** The nodes that the running move has waited for, and that have not recovered since. */
    private final Map<String, Waited> waited = new HashMap<>();

    private long nowNanos;
    private boolean isMoving;

    /** Since when the move has failed requests that the current layout alone would serve; null if it does not. */
    private Long failingSinceNanos;

    /** Whether the current layout may have lacked a quorum since both layouts last had all their quorums. */
    private boolean followsOutage;

    /** The sum of a node's outages, and when it was last found to be down. */
    private record Waited(long totalNanos, long lastNanos) {}

    /**
     * Checks which nodes are down. Call this twice a second.
     *
     * @param reachable whether the last call to a node succeeded; true before the first call has ended
     * @param answers the same, but false before the first call has ended
     */
    void observe(Layout layout, Predicate<String> reachable, Predicate<String> answers, long observedNanos) {
        long elapsedNanos = observedNanos - nowNanos;
        nowNanos = observedNanos;
        isMoving = layout.isMoving();
        Set<String> down = nodesExcept(layout, reachable);
        downSinceNanos.keySet().retainAll(down);
        if (isMoving) {
            addDowntime(down, elapsedNanos);
        }
        down.forEach(node -> downSinceNanos.putIfAbsent(node, nowNanos));
        if (isMoving) {
            observeMove(layout, down, nodesExcept(layout, answers));
        }
    }

    /** The elapsed time counts for the nodes that were down at the previous check too. */
    private void addDowntime(Set<String> down, long elapsedNanos) {
        for (String node : down) {
            long more = downSinceNanos.containsKey(node) ? elapsedNanos : 0;
            waited.put(node, new Waited(waitedNanos(node) + more, nowNanos));
        }
        waited.values().removeIf(node -> nowNanos - node.lastNanos() >= UNTIL_RECOVERED.toNanos());
    }

    private long waitedNanos(String node) {
        return waited.containsKey(node) ? waited.get(node).totalNanos() : 0;
    }

    private static Set<String> nodesExcept(Layout layout, Predicate<String> excepted) {
        return layout.nodes().stream().filter(excepted.negate()).collect(Collectors.toSet());
    }

    private void observeMove(Layout layout, Set<String> down, Set<String> unheard) {
        long up =
                layout.ring().nodes().stream().filter(id -> !down.contains(id)).count();
        if (up < VoterList.majorityOf(layout.ring().nodes().size())) {
            // This node may be the one that is cut off, or the first to return, and then knows nothing of the others.
            waited.clear();
        }
        if (!MoveQuorums.servesAll(layout, down)) {
            followsOutage = true;
        } else if (followsOutage && MoveQuorums.servesAll(layout.next(), unheard)) {
            followsOutage = !MoveQuorums.servesAll(layout, unheard);
        }
        if (!MoveQuorums.failsRequests(layout, down)) {
            failingSinceNanos = null;
        } else if (failingSinceNanos == null) {
            failingSinceNanos = nowNanos;
        }
    }

    /** Notes that this node has started. If a move is running, all nodes may have been down. */
    void started(boolean moving, long observedNanos) {
        reset(moving, observedNanos);
        followsOutage = moving;
    }

    /** Restarts the timeouts of a running move, when a move has begun or ended. */
    void reset(boolean moving, long observedNanos) {
        isMoving = moving;
        nowNanos = observedNanos;
        waited.clear();
        failingSinceNanos = null;
        followsOutage = false;
    }

    /** Whether the move has failed requests for so long that it should be called off. */
    boolean failsRequests() {
        Duration tolerated = followsOutage ? WITHOUT_QUORUM_AFTER_OUTAGE : WITHOUT_QUORUM;
        return failingSinceNanos != null && nowNanos - failingSinceNanos >= tolerated.toNanos();
    }

    /**
     * How long the node has been down; zero if it is up. During a move, this is the time that the move has waited for it,
     * in all outages since the node last recovered.
     */
    Duration downtime(String node) {
        return Duration.ofNanos(isMoving && downSinceNanos.containsKey(node) ? waitedNanos(node) : downNanos(node));
    }

    /** Whether more than a passing failure keeps the node from responding. */
    boolean isDown(String node) {
        return downNanos(node) >= BEFORE_MOVE.toNanos();
    }

    private long downNanos(String node) {
        return nowNanos - downSinceNanos.getOrDefault(node, nowNanos);
    }
}

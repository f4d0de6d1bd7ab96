package io.kvorum.sim.moves;

import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.ring.Coverage;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.sim.cluster.MoveHistory;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * Keeps members down across several moves, and works out which layout changes remain possible without them. Every key
 * always keeps its quorums.
 */
final class MoveOutages {
    private static final long MILLI = 1_000_000;
    /** The time that members need to detect that a peer is down or back. */
    private static final long DETECTION_NANOS = 2_500 * MILLI;

    private final SimCluster cluster;
    private final MoveHistory moves;
    private final Random random;
    /** The ids of the dead nodes, including those that have since been removed from the cluster. */
    private final List<String> dead = new ArrayList<>();

    MoveOutages(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.moves = cluster.moves();
        this.random = random;
    }

    boolean isDead(String id) {
        return dead.contains(id);
    }

    List<String> deadMembers() {
        return dead.stream().filter(moves.newest()::isMember).toList();
    }

    /** Kills a whole zone if the quorums allow that, and otherwise one member. The workload must be paused. */
    void killMemberOrZone() {
        List<String> members = moves.newest().memberIds();
        String victim = members.get(random.nextInt(members.size()));
        List<String> zone =
                members.stream().filter(id -> zoneOf(id) == zoneOf(victim)).toList();
        dead.addAll(zone);
        if (zone.size() > 1 && keepsQuorums(members)) {
            cluster.coverage().count("zone died for good");
        } else {
            dead.retainAll(List.of(victim));
        }
        cluster.time().advance(SimSettings.TIMEOUT_MILLIS * MILLI);
        for (String id : dead) {
            moves.retire(cluster.node(id));
            cluster.node(id).disableAutoRestart();
            cluster.node(id).losePower();
        }
        cluster.time().advance(DETECTION_NANOS);
    }

    /** Restarts the dead members with their data. Clients use them again once they serve requests. */
    void revive() {
        List<SimNode> members = deadMembers().stream().map(cluster::node).toList();
        members.forEach(SimNode::start);
        cluster.time().advance(DETECTION_NANOS);
        members.forEach(moves::reinstate);
        members.forEach(node -> dead.remove(node.id()));
        cluster.coverage().add("dead member returned", members.size());
    }

    /** Stops treating any node as dead, before the final healing. */
    void clear() {
        dead.clear();
    }

    int zoneOf(String id) {
        return cluster.nodes().indexOf(cluster.node(id)) % MoveScenario.ZONES;
    }

    /** Returns up to two running members that can leave in either order. */
    List<String> removableMembers() {
        List<String> candidates = new ArrayList<>(moves.newest().memberIds());
        candidates.removeAll(dead);
        Collections.shuffle(candidates, random);
        List<String> removable = new ArrayList<>();
        for (String id : candidates) {
            removable.add(id);
            if (removable.size() > 2
                    || !keepsQuorums(membersExcept(removable))
                    || !keepsQuorums(membersExcept(List.of(id)))) {
                removable.remove(id);
            }
        }
        return removable;
    }

    List<String> membersExcept(List<String> leavers) {
        return moves.newest().memberIds().stream()
                .filter(id -> !leavers.contains(id))
                .toList();
    }

    /** Whether there are at least N members, and a majority of them and of each key's replicas is alive. */
    private boolean keepsQuorums(List<String> members) {
        Topology topology = moves.newest();
        QuorumSpec spec = moves.quorums().get(0);
        Map<String, KeyRanges> alive =
                members.stream().filter(id -> !isDead(id)).collect(Collectors.toMap(id -> id, id -> KeyRanges.ALL));
        Placement placement = new Placement(spec.n(), cluster.settings().vnodes());
        return members.size() >= spec.n()
                && 2 * alive.size() > members.size()
                && Coverage.isWhole(placement.ring(0, topology.ringOf(members)), spec.majority(), alive);
    }
}

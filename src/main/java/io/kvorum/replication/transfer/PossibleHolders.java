package io.kvorum.replication.transfer;

import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tracks which other nodes may hold each key, so that a receiving node waits only for those nodes.
 *
 * <p>When all members last settled, each acknowledged write was on W replicas, and later writes went to the replicas of
 * their time. A node that has replicated a key since then also replicates it on the ring of just itself and the nodes
 * that stayed, because adding nodes only ever takes keys away from the existing nodes.
 */
final class PossibleHolders {
    private final Map<String, KeyRanges> silent = new TreeMap<>();
    private final int mayMiss;
    private KeyRanges given = KeyRanges.NONE;

    /**
     * Computes the ranges that each node may hold.
     *
     * @param mayMiss how many possible holders of a key need not deliver
     */
    PossibleHolders(String self, Topology topology, Placement placement, int mayMiss) {
        this.mayMiss = mayMiss;
        // The founders of a cluster have nothing to receive.
        long settledAt = Math.max(1, topology.settledAt());
        Move last = topology.layout().last();
        List<String> stayed = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        for (MemberEntry entry : topology.entries()) {
            // A member of the last switch may have been removed, at an earlier epoch, by a node that had not heard of
            // the switch.
            boolean hasLeftSince = !entry.isMember()
                    && last != null
                    && last.epoch() == settledAt
                    && last.members().contains(entry.id());
            if (entry.changedAt() > settledAt || hasLeftSince) {
                changed.add(entry.id());
            } else if (entry.isMember()) {
                stayed.add(entry.id());
            }
        }
        Ring ofStayed = placement.ring(0, topology.ringOf(stayed));
        stayed.forEach(id -> silent.put(id, ofStayed.rangesOf(id)));
        for (String id : changed) {
            silent.put(
                    id,
                    placement.rangesOf(
                            id,
                            topology.ringOf(Stream.concat(stayed.stream(), Stream.of(id))
                                    .toList())));
        }
        silent.remove(self);
    }

    /** Notes that a source has delivered everything. Returns the ranges that enough holders have delivered by now. */
    KeyRanges gave(String node) {
        given = given.plus(silent.getOrDefault(node, KeyRanges.NONE));
        silent.remove(node);
        return given.minus(KeyRanges.inAtLeast(mayMiss + 1, silent.values()));
    }
}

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
    /** For each possible holder, the ranges that it may hold and has not delivered yet. */
    private final Map<String, KeyRanges> silent = new TreeMap<>();
    /** For each possible holder, the ranges that it has delivered while it may lack writes that it acknowledged. */
    private final Map<String, KeyRanges> incomplete = new TreeMap<>();

    private final Map<String, KeyRanges> all;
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
        all = Map.copyOf(silent);
    }

    /** The ranges that a node may hold. */
    KeyRanges rangesOf(String node) {
        return all.getOrDefault(node, KeyRanges.NONE);
    }

    /** Whether a node that has not delivered yet may hold any of these keys. */
    boolean mayHold(String node, KeyRanges keys) {
        return !silent.getOrDefault(node, KeyRanges.NONE).within(keys).isEmpty();
    }

    /**
     * Notes that a source has delivered all that it has. A source that is only gaining keys counts in full, because the
     * nodes from which it receives them are possible holders themselves. Two newcomers therefore never wait for each
     * other.
     *
     * @param unreadable the keys for which this delivery changes nothing
     * @return the ranges that enough holders have delivered by now, and those of which no other holder has more
     */
    KeyRanges gave(String node, TransferPage.State state, KeyRanges unreadable) {
        KeyRanges held = silent.getOrDefault(node, KeyRanges.NONE)
                .plus(incomplete.getOrDefault(node, KeyRanges.NONE))
                .minus(unreadable);
        silent.computeIfPresent(node, (same, ranges) -> ranges.minus(held));
        incomplete.computeIfPresent(node, (same, ranges) -> ranges.minus(held));
        given = given.plus(held);
        if (state != TransferPage.State.WHOLE && state != TransferPage.State.GAINING) {
            incomplete.merge(node, held, KeyRanges::plus);
        }
        List<KeyRanges> missing = Stream.concat(silent.values().stream(), incomplete.values().stream())
                .toList();
        KeyRanges awaited = KeyRanges.inAtLeast(mayMiss + 1, missing).within(KeyRanges.inAtLeast(1, silent.values()));
        return given.minus(awaited);
    }
}

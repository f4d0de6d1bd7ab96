package io.kvorum.replication.transfer;

import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.ring.RingMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The key ranges that a node is certain to hold, out of those that a topology assigns to it, and the nodes that may
 * hold the rest.
 *
 * <p>A node that has been a replica of a key ever since it was settled has seen the key's writes. The node may have
 * missed members that joined and left in between, but adding nodes to a ring only ever takes keys away from the
 * existing nodes. Consider the ring of all nodes that were members at any time since: the node has continuously
 * replicated every key that this ring gives it.
 *
 * <p>A node that is certain of no range was newly admitted, or has lost its data. It asks the members, and all nodes
 * that have left since it joined, because those may be the only holders of the keys that they replicated.
 *
 * @param held the nodes of that ring; empty if the node is certain of no range
 * @param sources the other nodes that may hold records of the remaining ranges, sorted by id
 * @param since nodes that left at or before this epoch are not sources, because their successors have their records
 * @param passedOver the intermediate epochs that gave this node keys which it no longer requests
 */
record Holdings(RingMembers held, List<Member> sources, long since, SkippedEpochs passedOver) {
    static Holdings of(String self, Topology settled, Topology current) {
        SortedMap<String, Member> since = new TreeMap<>();
        current.members().forEach(member -> since.put(member.id(), member));
        List<MemberEntry> changed = new ArrayList<>(current.entries());
        changed.removeAll(settled.entries());
        // A departed node that missed its switch may still change its address or attributes. That does not mean that it
        // rejoined.
        changed.removeIf(now -> hasLeftAt(entry(settled, now.id()), now.changedAt()) && !now.isMember());
        RingMembers held = RingMembers.NONE;
        long upTo = 0;
        if (settled.isMember(self) && !cameFromOutside(self, settled, current)) {
            settled.members().forEach(member -> since.putIfAbsent(member.id(), member));
            changed.forEach(entry -> since.putIfAbsent(entry.id(), entry.member()));
            List<String> ids = new ArrayList<>(since.keySet());
            ids.add(self);
            held = current.ringOf(ids);
            upTo = settled.epoch();
        } else if (current.isMember(self)) {
            long takenIn = entry(current, self).changedAt();
            // The members have the records of nodes that left before all members had settled.
            upTo = Math.max(current.settledAt(), takenIn - 1);
            changed.stream()
                    .filter(entry -> !entry.isMember() && entry.changedAt() > Math.max(takenIn, current.settledAt()))
                    .forEach(entry -> since.put(entry.id(), entry.member()));
        }
        since.remove(self);
        // A node that holds nothing was assigned no keys before it was admitted.
        SkippedEpochs passedOver = SkippedEpochs.between(self, held.isEmpty() ? upTo + 1 : upTo, current);
        return new Holdings(held, new ArrayList<>(since.values()), upTo, passedOver);
    }

    /**
     * Translates a node's settled list into the list that it can rely on under the current topology. After a switch,
     * the settled list describes another layout, and only serves as proof that the node has copied its keys: a node
     * that lost data never settles a list that contains the move. A member that was absent from the move needs no such
     * proof, because the other replicas have every acknowledged write. It has lost nothing, but holds only the ranges
     * of {@link #throughAbsence}.
     */
    static Topology sinceSwitch(String self, Topology settled, Topology current) {
        Move last = current.layout().last();
        if (last == null || last.equals(settled.layout().last())) {
            return settled;
        }
        if (last.members().contains(self)) {
            return wasAbsent(self, settled, current)
                            || (last.equals(settled.layout().next()) && settled.isNode(self))
                    ? current.asOfSwitch(self, settled)
                    : settled.without(self);
        }
        boolean cameBack = current.isMember(self)
                && settled.isMember(self)
                && settled.members().size() > 1;
        return cameBack ? settled.leave(self) : settled;
    }

    /** Whether the last switch went on without this node, which has kept its data and has not settled since. */
    static boolean wasAbsent(String self, Topology settled, Topology current) {
        ElectedLayout layout = current.layout();
        boolean hadJoined = settled.layout().leadsTo(self) && settled.isNode(self);
        return layout.absentFromLast().contains(self)
                && !layout.last().equals(settled.layout().last())
                && (hadJoined || (settled.isMember(self) && settled.members().size() > 1));
    }

    /**
     * The ring whose ranges, under the settled N, a member that {@link #wasAbsent} has replicated throughout. It is
     * empty if the zones have changed, or the member has missed an earlier switch too: the member list does not
     * say which keys that layout took away for a while.
     */
    static RingMembers throughAbsence(String self, Topology settled, Topology current) {
        boolean missedOneSwitch =
                current.layout().beforeLast() == settled.layout().lastNumber();
        return missedOneSwitch && current.ringOf(settled.memberIds()).equals(settled.ringMembers())
                ? of(self, settled, current).held()
                : RingMembers.NONE;
    }

    /**
     * Whether the members of {@code current} admitted this node without its knowledge, so that it has missed their
     * writes.
     */
    private static boolean cameFromOutside(String self, Topology settled, Topology current) {
        MemberEntry before = entry(settled, self);
        MemberEntry now = entry(current, self);
        if (now == null || !now.isMember()) {
            return false;
        }
        // A node that changes its address updates its own entry, and is the same node. A renewed entry with the same
        // address means that the node had left.
        boolean rejoined = now.changedAt() > before.changedAt() && now.member().equals(before.member());
        // If a lone node finds members as old as itself, it did not admit them. They belong to another cluster.
        boolean alone = settled.members().size() == 1
                && current.entries().stream()
                        .anyMatch(other ->
                                other.isMember() && !settled.knows(other.id()) && other.changedAt() <= settled.epoch());
        return rejoined || alone;
    }

    private static boolean hasLeftAt(MemberEntry entryOrNull, long epoch) {
        return entryOrNull != null && !entryOrNull.isMember() && entryOrNull.changedAt() == epoch;
    }

    /** Whether this node has left since it was settled, or has lost its data and is not a member. */
    static boolean hasGone(String self, Topology settled, Topology current) {
        MemberEntry before = entry(settled, self);
        return !current.isMember(self) && (before == null || !before.equals(entry(current, self)));
    }

    /**
     * Whether a departed node may have left before it had received all its ranges, or recovered what it had lost. It
     * will never receive them now.
     */
    static boolean wentLacking(String self, Topology settled, Topology current) {
        MemberEntry now = entry(current, self);
        if (now == null || !settled.isMember(self)) {
            return true;
        }
        // A node that was settled one change before it left holds all its ranges, unless it missed the departure of
        // another node.
        return now.changedAt() > settled.epoch() + 1
                || current.entries().stream()
                        .anyMatch(other -> !other.id().equals(self)
                                && !other.isMember()
                                && !settled.entries().contains(other));
    }

    private static MemberEntry entry(Topology topology, String id) {
        return topology.entries().stream()
                .filter(entry -> entry.id().equals(id))
                .findFirst()
                .orElse(null);
    }
}

package io.kvorum.testing;

import io.kvorum.cluster.LayoutChange;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.ring.RingMembers;
import java.util.List;
import java.util.Map;

/** Builds topologies before, during and after a move. Node ids are single letters, so {@code "abc"} stands for three nodes. */
public final class Topologies {

    private Topologies() {}

    public static List<String> ids(String letters) {
        return letters.chars().mapToObj(Character::toString).toList();
    }

    public static Member node(String id) {
        return new Member(id, id + ":8080");
    }

    /** Returns the initial topology of a new cluster. */
    public static Topology founded(String members) {
        return Topology.initial(ids(members).stream().map(Topologies::node).toList());
    }

    /** Adds nodes that have applied to join, each configured with the default quorums. */
    public static Topology withApplicants(Topology before, String joining) {
        Topology after = before;
        for (String id : ids(joining)) {
            after = after.apply(node(id)).describe(id, Map.of("quorum", Rings.DEFAULT_QUORUM.text()));
        }
        return after;
    }

    /** Records a requested layout change whose move has not begun. */
    public static Topology withRequestedChange(Topology before, LayoutChange change) {
        return before.adopt(before.layout().wanting(change));
    }

    /** Begins a move to the given members, and keeps the current quorums. */
    public static Topology moving(Topology before, String members) {
        return moving(before, new RingMembers(ids(members)), before.layout().quorum());
    }

    public static Topology moving(Topology before, RingMembers members, QuorumSpec quorumOrNull) {
        Move move = new Move(
                before.layout().version() + 1,
                before.epoch() + 1,
                members,
                quorumOrNull,
                before.joining().stream()
                        .filter(node -> members.contains(node.id()))
                        .toList(),
                before.memberIds().stream().filter(id -> !members.contains(id)).toList());
        return before.adopt(before.layout().begun(move, before.layout().wanted()));
    }

    /** Switches to the target layout of the move in progress. */
    public static Topology switched(Topology moving) {
        return moving.adopt(moving.layout().switched(null));
    }

    /** Cancels the move in progress. */
    public static Topology withMoveCancelled(Topology moving) {
        return moving.adopt(moving.layout().calledOff());
    }
}

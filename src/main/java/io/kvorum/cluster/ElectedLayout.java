package io.kvorum.cluster;

import io.kvorum.quorum.QuorumSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The voters' decisions about the layout: the last completed move, the move in progress, and the change that operators
 * have requested. Each voter list carries these decisions. The member list has a copy, which spreads quickly because
 * every call between nodes compares member lists.
 *
 * @param version grows with every election that changes anything here
 * @param last the move that led to the current layout; null before the first switch
 * @param next the move in progress; null if there is none
 * @param wanted what operators have requested and the cluster does not have yet; null if there is nothing
 * @param absentFromLast the members that the last move went on without, sorted
 * @param beforeLast the number of the move that was completed before the last one, which tells those members whether
 *     they have missed more than one switch; 0 if there was no such move, or no member was absent
 * @param absent the members that the move in progress goes on without, sorted. They need neither
 *     deliver nor copy keys, because the other replicas do both in their place
 */
public record ElectedLayout(
        long version,
        Move last,
        Move next,
        LayoutChange wanted,
        List<String> absentFromLast,
        long beforeLast,
        List<String> absent) {
    /** The state of a cluster that has never had a move. */
    public static final ElectedLayout NONE = new ElectedLayout(0, null, null, null);

    /** Orders by version. Ties occur only between clusters that have run separately, and are broken by the text. */
    private static final Comparator<ElectedLayout> PRECEDENCE =
            Comparator.comparingLong(ElectedLayout::version).thenComparing(ElectedLayout::toString);

    /** @throws IllegalArgumentException when the version is out of range, or members are absent from no move */
    public ElectedLayout {
        if (version < (last == null && next == null && wanted == null ? 0 : 1) || version >= Topology.MAX_EPOCH) {
            throw new IllegalArgumentException("the layout version must be between 1 and " + (Topology.MAX_EPOCH - 1));
        }
        absentFromLast = absentFromLast.stream().distinct().sorted().toList();
        absent = absent.stream().distinct().sorted().toList();
        if ((last == null && !absentFromLast.isEmpty()) || (next == null && !absent.isEmpty())) {
            throw new IllegalArgumentException("the layout names absent members, but no layout change");
        }
        if (beforeLast < 0 || (beforeLast > 0 && absentFromLast.isEmpty())) {
            throw new IllegalArgumentException("the number of the previous layout change is out of range");
        }
    }

    /** Creates a layout whose moves involve all members. */
    public ElectedLayout(long version, Move last, Move next, LayoutChange wanted) {
        this(version, last, next, wanted, List.of(), 0, List.of());
    }

    public boolean isMoving() {
        return next != null;
    }

    /** The number of the last completed move; 0 before the first switch. */
    public long lastNumber() {
        return last == null ? 0 : last.number();
    }

    /** The N, W and R of all nodes; null if no move has changed them. */
    public QuorumSpec quorum() {
        return last == null ? null : last.quorum();
    }

    /** The N, W and R in force on a node with this configuration. */
    public QuorumSpec quorumOr(QuorumSpec configured) {
        return quorum() == null ? configured : quorum();
    }

    /** The zones that the last switch fixed, by id; empty when the ring uses none. */
    public Map<String, String> zones() {
        return last == null ? Map.of() : last.members().zones();
    }

    /** Whether the move in progress includes this node in the next layout. */
    public boolean leadsTo(String id) {
        return next != null && next.members().contains(id);
    }

    /** The successor in which an operator requests this change, or withdraws the request if the change is null. */
    public ElectedLayout wanting(LayoutChange changeOrNull) {
        return new ElectedLayout(version + 1, last, next, changeOrNull, absentFromLast, beforeLast, absent);
    }

    /** The successor that begins a move. */
    public ElectedLayout begun(Move move, LayoutChange changeOrNull) {
        return begun(move, changeOrNull, List.of());
    }

    /** The successor that begins a move without these members. */
    public ElectedLayout begun(Move move, LayoutChange changeOrNull, List<String> without) {
        return new ElectedLayout(version + 1, last, move, changeOrNull, absentFromLast, beforeLast, without);
    }

    /** The successor in which the move goes on without these members. They must include those that are absent now. */
    public ElectedLayout continuedWithout(List<String> members) {
        return new ElectedLayout(version + 1, last, next, wanted, absentFromLast, beforeLast, members);
    }

    /** The successor that switches to the next layout. */
    public ElectedLayout switched(LayoutChange stillWantedOrNull) {
        return new ElectedLayout(
                version + 1, next, null, stillWantedOrNull, absent, absent.isEmpty() ? 0 : lastNumber(), List.of());
    }

    /** The successor that calls the move off but keeps the requested change, so that the move can begin again. */
    public ElectedLayout calledOff() {
        return new ElectedLayout(version + 1, last, null, wanted, absentFromLast, beforeLast, List.of());
    }

    /**
     * The successor that cancels the move for good. It also requests the removal of the joining nodes, which would
     * otherwise trigger a new move.
     */
    public ElectedLayout cancelled(List<String> joining) {
        LayoutChange dismissal = joining.isEmpty() ? null : LayoutChange.removing(joining);
        return new ElectedLayout(version + 1, last, null, dismissal, absentFromLast, beforeLast, List.of());
    }

    /** The later of the two layouts. Commutative. */
    public ElectedLayout or(ElectedLayout other) {
        return equals(other) || PRECEDENCE.compare(this, other) > 0 ? this : other;
    }

    /**
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text has any other form
     */
    public static ElectedLayout parse(String text) {
        return LayoutCodec.decode(text);
    }

    @Override
    public String toString() {
        return LayoutCodec.encode(this);
    }
}

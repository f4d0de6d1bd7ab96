package io.kvorum.cluster;

import io.kvorum.quorum.QuorumSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * What the voters have elected about the layout. Each voter list carries it, and the member list has a copy, because every call between
 * nodes compares that.
 *
 * @param version grows with every election that changes anything here
 * @param last the move that led to the present layout; null before the first switch
 * @param next the move that is under way; null when there is none
 * @param wanted what operators have asked for and is not there yet; null when there is nothing
 */
public record ElectedLayout(long version, Move last, Move next, LayoutChange wanted) {
    /** Of a cluster that has never moved. */
    public static final ElectedLayout NONE = new ElectedLayout(0, null, null, null);

    /** Only clusters that were apart can have two layouts of one version. */
    private static final Comparator<ElectedLayout> PRECEDENCE =
            Comparator.comparingLong(ElectedLayout::version).thenComparing(ElectedLayout::toString);

    /** @throws IllegalArgumentException when the version is out of range */
    public ElectedLayout {
        if (version < (last == null && next == null && wanted == null ? 0 : 1) || version >= Topology.MAX_EPOCH) {
            throw new IllegalArgumentException("the layout version must be between 1 and " + (Topology.MAX_EPOCH - 1));
        }
    }

    public boolean isMoving() {
        return next != null;
    }

    /** N, W and R of all nodes; null while no move has changed them. */
    public QuorumSpec quorum() {
        return last == null ? null : last.quorum();
    }

    /** N, W and R of a node with this configuration. */
    public QuorumSpec quorumOr(QuorumSpec configured) {
        return quorum() == null ? configured : quorum();
    }

    /** The zones that the last switch fixed, by id; empty when the ring uses none. */
    public Map<String, String> zones() {
        return last == null ? Map.of() : last.members().zones();
    }

    /** Whether a move under way makes this node a replica. */
    public boolean leadsTo(String id) {
        return next != null && next.members().contains(id);
    }

    /** The successor in which an operator asks for this, or for nothing any more. */
    public ElectedLayout wanting(LayoutChange changeOrNull) {
        return new ElectedLayout(version + 1, last, next, changeOrNull);
    }

    /** The successor that begins a move. */
    public ElectedLayout begun(Move move, LayoutChange changeOrNull) {
        return new ElectedLayout(version + 1, last, move, changeOrNull);
    }

    /** The successor that switches to the next layout. */
    public ElectedLayout switched(LayoutChange stillWantedOrNull) {
        return new ElectedLayout(version + 1, next, null, stillWantedOrNull);
    }

    /** The successor that stays with the present layout for now. */
    public ElectedLayout calledOff() {
        return new ElectedLayout(version + 1, last, null, wanted);
    }

    /** The successor that stays with the present layout for good. It lets the joining nodes go, or the move would begin again for them. */
    public ElectedLayout cancelled(List<String> joining) {
        return new ElectedLayout(
                version + 1, last, null, joining.isEmpty() ? null : new LayoutChange(null, null, List.of(), joining));
    }

    /** The later of the two; the same whichever is asked. */
    public ElectedLayout or(ElectedLayout other) {
        return equals(other) || PRECEDENCE.compare(this, other) > 0 ? this : other;
    }

    /**
     * Reads what {@link #toString} wrote.
     *
     * @throws IllegalArgumentException when the text is anything else
     */
    public static ElectedLayout parse(String text) {
        return LayoutCodec.decode(text);
    }

    @Override
    public String toString() {
        return LayoutCodec.encode(this);
    }
}

package io.kvorum.replication.moves;

import io.kvorum.cluster.LayoutChange;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * An operator's request to change the layout. A null component keeps the current setting.
 *
 * @param n if N changes, an unspecified W or R becomes a majority
 * @param zones whether the ring should use the zones that the nodes currently name
 * @param members the complete list of future members. It may name joining nodes, and departed nodes, which rejoin and
 *     drop their old records
 */
public record LayoutRequest(Integer n, Integer w, Integer r, Boolean zones, List<String> members) {
    /** The request that specifies nothing. */
    static final LayoutRequest NONE = new LayoutRequest(null, null, null, null, null);

    /**
     * Translates the request into a change of the given cluster.
     *
     * @throws KvorumException INVALID_QUORUM or UNKNOWN_MEMBER
     */
    LayoutChange toChange(Topology topology, QuorumSpec present) {
        List<String> named =
                members == null ? List.of() : members.stream().distinct().toList();
        List<String> unknown =
                named.stream().filter(id -> topology.lastKnown(id).isEmpty()).toList();
        if (!unknown.isEmpty()) {
            throw new KvorumException(
                    FailureCode.UNKNOWN_MEMBER,
                    (unknown.size() == 1 ? "Unknown node: " : "Unknown nodes: ") + MovePlanner.names(unknown)
                            + " (known nodes: " + MovePlanner.names(topology.nodeIds())
                            + "). To add a node, start it with --join first",
                    Map.of("id", unknown.get(0)));
        }
        return new LayoutChange(
                quorum(present),
                zones,
                named.stream().filter(id -> !topology.isMember(id)).toList(),
                members == null
                        ? List.of()
                        : topology.nodeIds().stream()
                                .filter(id -> !named.contains(id))
                                .toList());
    }

    /** Whether this request specifies something that the given change would alter. */
    boolean touches(LayoutChange change) {
        return (namesQuorum() && change.quorum() != null)
                || (zones != null && change.zones() != null)
                || keepsLeaverOf(change);
    }

    /** Whether this request names a member that the given change removes. */
    boolean keepsLeaverOf(LayoutChange change) {
        return members != null && members.stream().anyMatch(change.leaving()::contains);
    }

    private boolean namesQuorum() {
        return n != null || w != null || r != null;
    }

    private QuorumSpec quorum(QuorumSpec present) {
        if (!namesQuorum()) {
            return null;
        }
        try {
            QuorumSpec base = n == null || n == present.n() ? present : QuorumSpec.majoritiesOf(n);
            return new QuorumSpec(
                    base.n(), Objects.requireNonNullElse(w, base.w()), Objects.requireNonNullElse(r, base.r()));
        } catch (IllegalArgumentException e) {
            throw new KvorumException(FailureCode.INVALID_QUORUM, e.getMessage());
        }
    }
}

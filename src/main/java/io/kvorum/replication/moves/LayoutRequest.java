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
 * What an operator asks of the layout; null keeps what is there.
 *
 * @param n with another N, a W or R that is not named becomes a majority
 * @param zones whether the ring is to go by the zones that the nodes name now
 * @param members all who are to be members afterwards. It may name joining nodes, and nodes that have left: these join anew, and drop
 *     their old records
 */
public record LayoutRequest(Integer n, Integer w, Integer r, Boolean zones, List<String> members) {
    /**
     * The change that it means to this cluster.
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

    /** Whether it names something that the change would change. */
    boolean touches(LayoutChange change) {
        return (namesQuorum() && change.quorum() != null)
                || (zones != null && change.zones() != null)
                || (members != null && members.stream().anyMatch(change.leaving()::contains));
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

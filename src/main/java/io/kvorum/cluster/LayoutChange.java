package io.kvorum.cluster;

import io.kvorum.quorum.QuorumSpec;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A change of the layout that an operator has requested. The request outlives a move that is called off, so that the
 * move begins again.
 *
 * @param quorum the new N, W and R; null keeps the current ones
 * @param zones whether the next ring uses the zones that the nodes declare; null keeps the current zones
 * @param joining the nodes that the move waits for, sorted
 * @param leaving the members and joining nodes to remove, sorted
 */
public record LayoutChange(QuorumSpec quorum, Boolean zones, List<String> joining, List<String> leaving) {
    /** No explicit change. A move then only admits the nodes that have asked to join. */
    public static final LayoutChange NONE = new LayoutChange(null, null, List.of(), List.of());

    public LayoutChange {
        joining = joining.stream().sorted().toList();
        leaving = leaving.stream().sorted().toList();
    }

    /** The change that only removes these nodes. */
    public static LayoutChange removing(List<String> ids) {
        return new LayoutChange(null, null, List.of(), ids);
    }

    /** Whether no layout can fulfil both changes. */
    public boolean contradicts(LayoutChange other) {
        return differ(quorum, other.quorum)
                || differ(zones, other.zones)
                || !Collections.disjoint(joining, other.leaving)
                || !Collections.disjoint(leaving, other.joining);
    }

    private static boolean differ(Object oneOrNull, Object otherOrNull) {
        return oneOrNull != null && otherOrNull != null && !oneOrNull.equals(otherOrNull);
    }

    /** The change that fulfils both changes, which must not {@linkplain #contradicts contradict} each other. */
    public LayoutChange and(LayoutChange other) {
        return new LayoutChange(
                quorum == null ? other.quorum : quorum,
                zones == null ? other.zones : zones,
                Stream.concat(joining.stream(), other.joining.stream())
                        .distinct()
                        .toList(),
                Stream.concat(leaving.stream(), other.leaving.stream())
                        .distinct()
                        .toList());
    }

    public LayoutChange withQuorum(QuorumSpec otherOrNull) {
        return new LayoutChange(otherOrNull, zones, joining, leaving);
    }

    /** The part of this change that the cluster does not have yet. */
    public LayoutChange leftIn(Topology topology) {
        Map<String, String> inForce = topology.ringMembers().zones();
        boolean hasZones = zones == null
                || (zones
                        ? !inForce.isEmpty() && inForce.equals(topology.namedZones(topology.memberIds()))
                        : inForce.isEmpty());
        return new LayoutChange(
                Objects.equals(quorum, topology.layout().quorum()) ? null : quorum,
                hasZones ? null : zones,
                joining.stream().filter(topology::isJoining).toList(),
                leaving.stream().filter(topology::isNode).toList());
    }

    public boolean isMetBy(Topology topology) {
        return leftIn(topology).equals(NONE);
    }
}

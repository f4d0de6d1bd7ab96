package io.kvorum.cluster;

import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * What a node's member list says about the cluster that its directory comes from.
 *
 * <p>Addresses cannot tell another cluster's disk from a survivor, because the configuration supplies them. But each
 * node that runs writes its {@link ClusterId} into its own entry. Nodes that have started over still have a blank entry
 * for their survivor, while another cluster has had a node of its own there, or has no such entry.
 */
public record Lineage(String node, Topology list) {
    /** Whether the two directories come from clusters that must not merge. Symmetric. */
    public boolean excludes(Lineage other) {
        return (hasNamesakeOf(other) || other.hasNamesakeOf(this)) && !awaits(other) && !other.awaits(this);
    }

    /** Whether this cluster shares no id with the other node's, and has run a node of its own under that name. */
    boolean hasNamesakeOf(Lineage other) {
        return idStatedBy(other.node) != null && hasOtherIdsThan(other);
    }

    /** Whether taking the seed's member list in place of this one would bring the directory into another cluster. */
    boolean isStrangerTo(Lineage seed, boolean isEmpty) {
        if (list.hasAlwaysHadOnly(node)) {
            // An empty single node may join any cluster, but not in another's place.
            return isEmpty ? seed.hasNamesakeOf(this) && excludes(seed) : hasOtherIdsThan(seed);
        }
        return hasOtherIdsThan(seed) && !hasBlankEntryFor(seed) && !seed.hasBlankEntryFor(this);
    }

    private boolean hasOtherIdsThan(Lineage other) {
        return !ids().isEmpty() && !other.ids().isEmpty() && Collections.disjoint(ids(), other.ids());
    }

    private boolean hasBlankEntryFor(Lineage other) {
        return list.isNode(other.node) && idStatedBy(other.node) == null;
    }

    private boolean awaits(Lineage other) {
        return list.isNode(other.node) ? hasBlankEntryFor(other) : mayHaveStartedOverAlone(other);
    }

    /** A member without seeds that loses its disk founds a later cluster of one, at the address that it still has. */
    private boolean mayHaveStartedOverAlone(Lineage other) {
        return list.hasAlwaysHadOnly(node)
                && list.lastChange() == 1
                && Collections.min(ids()).compareTo(Collections.min(other.ids())) > 0;
    }

    private List<String> ids() {
        return list.nodeIds().stream()
                .map(this::idStatedBy)
                .filter(Objects::nonNull)
                .toList();
    }

    private String idStatedBy(String id) {
        return list.isNode(id) ? list.attributesOf(id).get(ClusterId.ATTRIBUTE) : null;
    }
}

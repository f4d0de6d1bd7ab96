package io.kvorum.cluster;

import java.util.Comparator;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * Tells apart clusters that have the same name, and a cluster from the empty one that replaces it.
 *
 * <p>Every node repeats the lowest id in the member list as an attribute of its own entry, and proposes one if there is none. The id
 * therefore lasts as long as any member's disk, and older builds pass it on. It begins with the time, so the original wins when a survivor
 * meets nodes that have started over without it.
 */
public final class ClusterId {
    /** The attribute of a {@link MemberEntry}. */
    public static final String ATTRIBUTE = "clusterId";

    private ClusterId() {}

    /** Empty until a node has proposed one, which takes level 2. */
    public static Optional<String> of(Topology topology) {
        return topology.nodeIds().stream()
                .map(node -> topology.attributesOf(node).get(ATTRIBUTE))
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder());
    }

    /** A new id, made unique by the random part of the node's incarnation. */
    public static String propose(long wallMillis, Incarnation incarnation) {
        return String.format(Locale.ROOT, "%012x%s", wallMillis, incarnation.mark());
    }
}

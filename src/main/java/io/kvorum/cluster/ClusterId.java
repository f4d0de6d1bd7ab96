package io.kvorum.cluster;

import java.util.Comparator;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The id that distinguishes clusters with the same name, and a cluster from an empty one that replaces it.
 *
 * <p>Every node copies the lowest id in the member list into an attribute of its own entry, and proposes an id if there
 * is none. The id therefore lasts as long as any member's disk. It begins with its
 * creation time, so the original id wins when a surviving node meets nodes that have started over without it.
 */
public final class ClusterId {
    /** The name of the {@link MemberEntry} attribute that holds the id. */
    public static final String ATTRIBUTE = "clusterId";

    /** The header in which {@code /health/live} names the id, so that a client can check a node before it sends a
     * token. Calls between nodes and their responses carry it too. */
    public static final String HEADER = "X-Kvorum-Cluster-Id";

    private ClusterId() {}

    /** The cluster's id; empty until a node has proposed one. */
    public static Optional<String> of(Topology topology) {
        return topology.clusterId();
    }

    static Optional<String> lowestOf(Stream<MemberEntry> nodes) {
        return nodes.map(node -> node.attributes().get(ATTRIBUTE))
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder());
    }

    /**
     * Whether two member lists may belong to different clusters. That is no proof, because each founder proposes an id
     * of its own. A list that has just been founded is about to get a new id, while any other list without one says
     * nothing.
     */
    public static boolean mayDiffer(Topology one, Topology other) {
        return of(other).map(id -> mayDiffer(one, id)).orElse(of(one).isPresent() && isNewlyFounded(other));
    }

    static boolean mayDiffer(Topology list, String id) {
        return of(list).map(own -> !own.equals(id)).orElse(isNewlyFounded(list));
    }

    static boolean isNewlyFounded(Topology list) {
        return list.epoch() == 1;
    }

    /** A new id, made unique by the random part of the node's incarnation. */
    public static String propose(long wallMillis, Incarnation incarnation) {
        return String.format(Locale.ROOT, "%012x%s", wallMillis, incarnation.mark());
    }
}

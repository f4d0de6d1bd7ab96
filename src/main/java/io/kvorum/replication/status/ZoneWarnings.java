package io.kvorum.replication.status;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.ring.Ring;
import io.kvorum.text.NodeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Warnings about zones that are missing, or that protect less than their configuration suggests. */
public final class ZoneWarnings {
    private static final String COMMAND = "\"kvorum cluster set --zones on\"";

    /** With fewer nodes, nobody expects a cluster of three replicas to survive two failures. */
    private static final int LARGE_CLUSTER = 6;

    private static final int SUGGESTED_N = 5;

    private ZoneWarnings() {}

    /**
     * The warning for a large cluster without zones whose reads tolerate one failure. Any two of its nodes share some
     * keys, and lists and prefix watches need a quorum for every key.
     */
    public static Optional<String> missing(Layout layout) {
        Ring ring = layout.ring();
        QuorumSpec spec = layout.spec();
        boolean stopsLists = spec.n() - spec.r() == 1;
        // Watches need more replicas than R if read and write quorums do not overlap.
        boolean stopsWatches = spec.n() - spec.monotonicR() == 1 && spec.n() < SUGGESTED_N;
        boolean isExposed = ring.members().zones().isEmpty()
                && ring.nodes().size() >= LARGE_CLUSTER
                && (stopsLists || stopsWatches);
        return isExposed
                ? Optional.of("Without zones, any two failed nodes of the "
                        + ring.nodes().size() + " stop "
                        + (stopsLists ? "lists and prefix watches, and requests for" : "prefix watches, and writes of")
                        + " the keys that both hold. With three zones, a whole zone may fail: set node.zone on every node, and run "
                        + COMMAND
                        + ". Or keep more replicas with \"kvorum cluster set --n " + SUGGESTED_N + "\".")
                : Optional.empty();
    }

    /**
     * Returns one warning for each finding, with its remedy.
     *
     * @param named the zones that the nodes currently name, by id
     */
    public static List<String> of(Ring ring, Map<String, String> named) {
        Map<String, String> placed = ring.members().zones();
        if (placed.isEmpty()) {
            return FaultTolerance.countByZone(ring.nodes(), named).size() > 1
                    ? List.of(unused(ring, named))
                    : List.of();
        }
        List<String> warnings = new ArrayList<>(misplaced(ring, named));
        List<String> holdingQuorum = holdingQuorum(ring, placed);
        if (!holdingQuorum.isEmpty()) {
            warnings.add("Some keys have a majority of their replicas in a single zone ("
                    + String.join(" or ", holdingQuorum)
                    + "). Requests for these keys will fail if that zone goes down. Add nodes in another zone.");
        }
        List<String> holdingVoters =
                holding(ring.nodes(), placed, (ring.nodes().size() + 1) / 2).toList();
        if (!holdingVoters.isEmpty()) {
            warnings.add("At least half of the voting nodes are in zone "
                    + String.join(", and the rest are in zone ", holdingVoters)
                    + ". If you add or remove a node while " + (holdingVoters.size() == 1 ? "that" : "either")
                    + " zone is down, conditional writes will be blocked. Add nodes in other zones.");
        }
        return warnings;
    }

    /** The warnings about nodes that name another zone than the ring has for them. Many such nodes share one. */
    private static List<String> misplaced(Ring ring, Map<String, String> named) {
        Map<String, String> placed = ring.members().zones();
        List<String> ids = ring.nodes().stream()
                .filter(id -> named.containsKey(id) && !named.get(id).equals(placed.get(id)))
                .sorted(NodeNames.ORDER)
                .toList();
        if (ids.size() > NodeNames.EXAMPLES) {
            return List.of(
                    NodeNames.format(ids) + " are configured with other zones than the cluster has assigned to them."
                            + " Correct node.zone, or run " + COMMAND + " to use the new zones and rebalance.");
        }
        return ids.stream()
                .map(id -> id + " is configured with node.zone=" + named.get(id) + ", but "
                        + (placed.containsKey(id)
                                ? "the cluster has it assigned to " + placed.get(id) + ". Correct"
                                : "the cluster has not assigned it to a zone. Remove")
                        + " node.zone, or run " + COMMAND + " to use the new zone and rebalance.")
                .toList();
    }

    private static String unused(Ring ring, Map<String, String> named) {
        List<String> nameless =
                ring.nodes().stream().filter(id -> !named.containsKey(id)).toList();
        if (nameless.isEmpty()) {
            return "Nodes have zones configured, but zone-aware replica placement is off. Run " + COMMAND + ".";
        }
        return "Zone-aware replica placement is off, and these nodes have no zone: " + NodeNames.join(nameless)
                + ". Set node.zone on them, then run " + COMMAND + ".";
    }

    /**
     * The zones that hold a majority of some key's replicas. None are reported for N=1, because a single copy cannot be
     * spread.
     */
    private static List<String> holdingQuorum(Ring ring, Map<String, String> zones) {
        int n = ring.placement().n();
        return n == 1
                ? List.of()
                : FaultTolerance.replicaSets(ring).stream()
                        .flatMap(replicas -> holding(replicas, zones, n / 2 + 1))
                        .distinct()
                        .sorted()
                        .toList();
    }

    /** The zones that contain at least the given number of the nodes. */
    private static Stream<String> holding(List<String> nodes, Map<String, String> zones, int min) {
        return FaultTolerance.countByZone(nodes, zones).entrySet().stream()
                .filter(zone -> zone.getValue() >= min)
                .map(Map.Entry::getKey);
    }
}

package io.kvorum.replication.status;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.Ring;
import io.kvorum.ring.Token;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * The further failures that one kind of request can tolerate for every key, in addition to the current failures. During
 * a move, the request needs a quorum in both layouts.
 *
 * @param nodes how many more nodes may fail, regardless of which
 * @param zone whether any single zone may fail instead; null unless all nodes name their zone
 */
public record FaultTolerance(int nodes, Boolean zone) {

    /**
     * Computes the fault tolerance of a layout.
     *
     * @param required the number of a key's replicas that must respond
     * @param available the nodes that currently respond
     * @param zones the zones that the nodes name, by id, whether or not the ring uses them
     */
    public static FaultTolerance of(
            Layout layout, ToIntFunction<QuorumSpec> required, Set<String> available, Map<String, String> zones) {
        int spare = Integer.MAX_VALUE;
        int spareWithoutZone = Integer.MAX_VALUE;
        for (Layout one : both(layout)) {
            for (List<String> replicas : replicaSets(one.ring())) {
                List<String> answering =
                        replicas.stream().filter(available::contains).toList();
                int beyond = answering.size() - required.applyAsInt(one.spec());
                spare = Math.min(spare, beyond);
                spareWithoutZone = Math.min(spareWithoutZone, beyond - maxInOneZone(answering, zones));
            }
        }
        return new FaultTolerance(
                Math.max(0, spare),
                zones.keySet().containsAll(layout.nodes()) ? (Boolean) (spareWithoutZone >= 0) : null);
    }

    /** The fraction of all keys, from 0 to 1, that have too few available replicas in either layout. */
    public static double shareWithoutQuorum(Layout layout, ToIntFunction<QuorumSpec> required, Set<String> available) {
        List<Layout> layouts = both(layout);
        // All keys between two consecutive tokens of the combined rings have the same replicas.
        long[] ends = layouts.stream()
                .flatMap(one -> one.ring().tokens().stream())
                .mapToLong(Token::position)
                .sorted()
                .toArray();
        long lacking = 0;
        for (int i = 0; i < ends.length; i++) {
            long end = ends[i];
            if (layouts.stream().anyMatch(one -> answering(one, end, available) < required.applyAsInt(one.spec()))) {
                lacking += end - (i == 0 ? ends[ends.length - 1] - KeyHash.POSITIONS : ends[i - 1]);
            }
        }
        return (double) lacking / KeyHash.POSITIONS;
    }

    private static long answering(Layout layout, long position, Set<String> available) {
        return layout.ring().at(position, layout.spec().n()).nodes().stream()
                .filter(available::contains)
                .count();
    }

    private static List<Layout> both(Layout layout) {
        return layout.isMoving() ? List.of(layout, layout.next()) : List.of(layout);
    }

    /** All distinct preference lists of the ring. A ring without nodes has a single empty list. */
    static Set<List<String>> replicaSets(Ring ring) {
        return ring.nodes().isEmpty()
                ? Set.of(List.of())
                : ring.tokens().stream()
                        .map(token ->
                                ring.at(token.position(), ring.placement().n()).nodes())
                        .collect(Collectors.toSet());
    }

    private static int maxInOneZone(List<String> nodes, Map<String, String> zones) {
        return countByZone(nodes, zones).values().stream().max(Integer::compare).orElse(0);
    }

    /** Counts the nodes in each zone, sorted by zone. Nodes without a zone are ignored. */
    static Map<String, Integer> countByZone(List<String> nodes, Map<String, String> zones) {
        Map<String, Integer> counts = new TreeMap<>();
        nodes.stream().filter(zones::containsKey).forEach(id -> counts.merge(zones.get(id), 1, Integer::sum));
        return counts;
    }
}

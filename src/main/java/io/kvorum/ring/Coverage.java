package io.kvorum.ring;

import java.util.Map;
import java.util.stream.LongStream;

/** Checks whether a set of nodes includes enough replicas of every key on the ring. */
public final class Coverage {
    private Coverage() {}

    /**
     * A cheap, sufficient check: whether so few nodes are missing that every key has enough replicas left, wherever the
     * tokens are.
     *
     * @see #isWhole
     */
    public static boolean isWholeByCount(Ring ring, int required, Map<String, KeyRanges> holding) {
        long missing = ring.nodes().stream()
                .filter(node -> !KeyRanges.ALL.equals(holding.get(node)))
                .count();
        return missing <= Math.min(ring.placement().n(), ring.nodes().size()) - required;
    }

    /**
     * Whether every key has enough replicas among the given nodes. This may have to scan the whole ring.
     *
     * @param required the number of replicas that each key needs
     * @param holding the available nodes, each with the ranges that it can serve. A node counts only for keys of which
     *     it is a replica
     */
    public static boolean isWhole(Ring ring, int required, Map<String, KeyRanges> holding) {
        if (isWholeByCount(ring, required, holding)) {
            return true;
        }
        // The count can change only just after a token or at the border of a range, so only those positions are
        // checked.
        LongStream behindTokens = ring.tokens().stream().mapToLong(token -> (token.position() + 1) % KeyHash.POSITIONS);
        LongStream borders = holding.values().stream().flatMapToLong(KeyRanges::borders);
        return LongStream.concat(LongStream.of(0), LongStream.concat(behindTokens, borders))
                .allMatch(position -> holders(ring, position, holding) >= required);
    }

    private static int holders(Ring ring, long position, Map<String, KeyRanges> holding) {
        int found = 0;
        for (String node : ring.at(position, ring.placement().n()).nodes()) {
            found += holding.getOrDefault(node, KeyRanges.NONE).contains(position) ? 1 : 0;
        }
        return found;
    }
}

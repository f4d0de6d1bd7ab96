package io.kvorum.quorum;

import io.kvorum.failure.Invariant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The replicas of a key, and how many of them must respond to a request. During a move this is a joint quorum, as in
 * Raft: the request needs enough of the current replicas and also enough of the next ones. A node that is in both sets
 * counts for both.
 *
 * @param replicas distinct node ids in preference order
 * @param required the number of responses needed, at least 1. If it exceeds the number of replicas, the quorum can
 *     never be reached
 * @param next the quorum in the next layout; null outside a move
 */
public record Quorum(List<String> replicas, int required, Quorum next) {
    public Quorum {
        Invariant.check(required >= 1, "at least one required replica", required);
        replicas = List.copyOf(replicas);
        for (int i = 0; i < replicas.size(); i++) {
            // Counting one node twice would make a quorum out of fewer copies than it claims.
            Invariant.check(replicas.indexOf(replicas.get(i)) == i, "distinct replicas", replicas);
        }
    }

    /** A quorum in a single layout, for use outside a move. */
    public Quorum(List<String> replicas, int required) {
        this(replicas, required, null);
    }

    public boolean isJoint() {
        return next != null;
    }

    /** All nodes to contact: the current replicas, followed by the remaining replicas of the next layout. */
    public List<String> nodes() {
        return next == null
                ? replicas
                : Stream.concat(replicas.stream(), next.replicas.stream())
                        .distinct()
                        .toList();
    }

    /** Whether the nodes that match the predicate form a quorum, in both layouts if there are two. */
    public boolean isReachedBy(Predicate<String> counts) {
        int found = 0;
        for (int i = 0; i < replicas.size(); i++) {
            found += counts.test(replicas.get(i)) ? 1 : 0;
        }
        return found >= required && (next == null || next.isReachedBy(counts));
    }

    /** Describes, for an error message, in which layout of a joint quorum too few nodes responded, and how many did. */
    public String shortfall(List<String> responders) {
        boolean inNext = next != null && new Quorum(replicas, required).isReachedBy(responders::contains);
        Quorum lacking = inNext ? next : this;
        long responses = lacking.replicas.stream().filter(responders::contains).count();
        return "needed " + lacking.required + " of the key's replicas in the " + (inNext ? "new" : "current")
                + " layout (" + String.join(", ", lacking.replicas) + "), got " + responses;
    }

    /** The form used in error messages: {@code 2 of the key's replicas (a, b, c)}. */
    @Override
    public String toString() {
        String ids = "(" + String.join(", ", replicas) + ")";
        if (next == null) {
            return required + " of the key's replicas " + ids;
        }
        return required + " of the key's replicas in the current layout " + ids + " and " + next.required
                + " in the new layout (" + String.join(", ", next.replicas) + ")";
    }
}

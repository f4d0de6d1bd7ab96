package io.kvorum.client;

import java.util.Set;

/**
 * The number of replicas that must respond to a read or acknowledge a write, as a number or as a name that the node
 * resolves against its N.
 *
 * @param text {@code one}, {@code quorum}, {@code all} or a positive number; for reads also {@code linearizable}
 */
public record QuorumLevel(String text) {
    private static final Set<String> WORDS = Set.of("one", "quorum", "all", "linearizable");
    private static final int MAX_DIGITS = 4;

    /**
     * Validates the text. Only the node can check that a number does not exceed N.
     *
     * @throws IllegalArgumentException if the text is neither one of the names nor a positive number
     */
    public QuorumLevel {
        if (!WORDS.contains(text) && !isPositiveNumber(text)) {
            throw new IllegalArgumentException("Invalid quorum level \"" + text
                    + "\": expected \"one\", \"quorum\", \"all\", a number of replicas (at least 1) or, for reads,"
                    + " \"linearizable\"");
        }
    }

    /** Returns a quorum of exactly the given number of replicas, at least 1. */
    public static QuorumLevel of(int replicas) {
        return new QuorumLevel(Integer.toString(replicas));
    }

    private static boolean isPositiveNumber(String text) {
        return text.length() <= MAX_DIGITS
                && text.chars().allMatch(c -> c >= '0' && c <= '9')
                && text.chars().anyMatch(c -> c != '0');
    }

    @Override
    public String toString() {
        return text;
    }
}

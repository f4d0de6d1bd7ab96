package io.kvorum.failure;

import java.util.function.Supplier;

/** Cheap invariant checks that stay enabled in production, because a failed request is better than a wrong result. */
public final class Invariant {
    private Invariant() {}

    /**
     * Checks an invariant.
     *
     * @param expected what should be true
     * @param found what was found instead
     * @throws IllegalStateException if {@code holds} is false; the message includes both descriptions
     */
    public static void check(boolean holds, String expected, Object found) {
        if (!holds) {
            throw broken(expected, found);
        }
    }

    /**
     * Checks an invariant, building the message only on failure.
     *
     * @param found supplies what was found instead
     * @throws IllegalStateException if {@code holds} is false; the message includes both descriptions
     */
    public static void check(boolean holds, String expected, Supplier<String> found) {
        if (!holds) {
            throw broken(expected, found.get());
        }
    }

    private static IllegalStateException broken(String expected, Object found) {
        return new IllegalStateException("Invariant violated: expected " + expected + ", got " + found);
    }
}

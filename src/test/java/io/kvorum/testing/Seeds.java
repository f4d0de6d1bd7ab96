package io.kvorum.testing;

import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;

/**
 * The seed of a randomised test. It is the same in every run, unless {@code -Dkvorum.seed} names another one or says {@code fresh}, as
 * the profile {@code proof} does.
 */
public final class Seeds {
    private static final String PROPERTY = "kvorum.seed";
    private static final String FIXED = "1";

    private Seeds() {}

    /** The seed that a system property asks for. */
    public static long of(String property) {
        String given = System.getProperty(property, FIXED);
        return given.equals("fresh") ? ThreadLocalRandom.current().nextLong(1L << 48) : Long.parseLong(given);
    }

    /** The seed of this run, which is also printed. */
    public static long seed() {
        long seed = of(PROPERTY);
        System.out.println("seed " + seed + " (replay with -D" + PROPERTY + "=" + seed + ")");
        return seed;
    }

    /**
     * Runs a body for the cases 0..cases-1, each with a generator of its own, so that a case does not depend on how much
     * randomness the ones before it used.
     *
     * @throws AssertionError naming the seed and the case when a body fails
     */
    public static void forEach(int cases, BiConsumer<Random, Integer> body) {
        long seed = seed();
        for (int i = 0; i < cases; i++) {
            try {
                body.accept(new Random(seed + i * 0x9E3779B97F4A7C15L), i);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "Case " + i + " of seed " + seed + " failed (replay with -D" + PROPERTY + "=" + seed + "): "
                                + e.getMessage(),
                        e);
            }
        }
    }
}

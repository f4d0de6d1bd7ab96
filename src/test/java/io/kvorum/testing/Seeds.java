package io.kvorum.testing;

import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;

/**
 * Supplies the seed of a randomized test. The default is fixed, so runs are reproducible. {@code -Dkvorum.seed} takes another number,
 * or {@code fresh} for a random seed, which the {@code proof} profile uses.
 */
public final class Seeds {
    private static final String PROPERTY = "kvorum.seed";
    private static final String DEFAULT_SEED = "1";

    private Seeds() {}

    /** Returns the seed that the given system property selects. */
    public static long fromProperty(String property) {
        String given = System.getProperty(property, DEFAULT_SEED);
        return given.equals("fresh") ? ThreadLocalRandom.current().nextLong(1L << 48) : Long.parseLong(given);
    }

    /** Returns the seed for this run, and prints how to replay it. */
    public static long seed() {
        long seed = fromProperty(PROPERTY);
        System.out.println("seed " + seed + " (replay with -D" + PROPERTY + "=" + seed + ")");
        return seed;
    }

    /**
     * Runs the body once per case, numbered from 0. Each case gets its own generator, so it does not depend on how many values earlier
     * cases drew.
     *
     * @throws AssertionError if a case fails; the message names the seed and the case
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

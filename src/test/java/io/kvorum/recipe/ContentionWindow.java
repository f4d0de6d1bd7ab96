package io.kvorum.recipe;

import io.kvorum.port.Entropy;

/**
 * An adaptive random delay before trying a lock that has just become free, as in the Java clients up to 0.8.0.
 * All waiting processes learn of a release at once, and their
 * attempts would slow down the winner. Each therefore waits a random time within its window, and skips its attempt if a new holder appears
 * meanwhile. The number of waiters is unknown, so the window grows with each lost race, and shrinks when the lock sits unused.
 */
final class ContentionWindow {
    /** Above zero, or a program that has never lost would always be first. */
    private static final double SMALLEST_MILLIS = 4;

    /** Reached only if the nodes are slow. Otherwise the delay is no longer than the polling interval. */
    private static final double LARGEST_MILLIS = 2500;

    private static final double GROWTH = 4;

    /** Lets a process that has waited a long time catch up with newcomers. */
    private static final double AGING = 0.95;

    private final Entropy entropy;

    private double millis = SMALLEST_MILLIS;
    private long lastRaceMillis;

    ContentionWindow(Entropy entropy) {
        this.entropy = entropy;
    }

    long drawMillis() {
        return (long) (entropy.nextDouble() * millis);
    }

    /** Grows the window after an attempt of this duration lost the race. */
    void lost(long raceMillis) {
        lastRaceMillis = raceMillis;
        // A window shorter than one attempt is useless, because all waiters would try before the first has won.
        millis = Math.max(millis, (double) raceMillis);
        scale(GROWTH);
    }

    void won() {
        scale(1 / GROWTH);
    }

    /** Shrinks the window after another process took the lock before this one tried, given how long the lock was free. */
    void overtaken(long freeMillis) {
        scale(freeMillis > 2 * lastRaceMillis ? 0.5 : AGING);
    }

    private void scale(double factor) {
        double max = Math.min(LARGEST_MILLIS, Math.max((double) Loop.LONGEST_BACKOFF_MILLIS, GROWTH * lastRaceMillis));
        millis = Math.max(SMALLEST_MILLIS, Math.min(millis * factor, max));
    }
}

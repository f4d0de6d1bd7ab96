package io.kvorum.recipe;

import io.kvorum.port.Entropy;

/**
 * How long a program hesitates when it hears that a lock is free. All waiting programs hear that at once, and their attempts would slow
 * down the winner. So each waits a random time within its window, and does not ask at all if it hears of a new holder meanwhile. As
 * nobody knows how many wait, the window grows with each race that was lost, and shrinks when the lock was left unused.
 */
final class ContentionWindow {
    /** Above zero, or a program that has never lost would always be first. */
    private static final double SMALLEST_MILLIS = 4;

    /** Reached only where the nodes are slow. Otherwise a waiter hesitates no longer than one that polls. */
    private static final double LARGEST_MILLIS = 2500;

    private static final double GROWTH = 4;

    /** Lets a program that has waited for long catch up with newcomers. */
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

    /** An attempt that took so long has found that another was faster. */
    void lost(long raceMillis) {
        lastRaceMillis = raceMillis;
        // A window below the time of an attempt spreads nothing: all have asked before the first has won.
        millis = Math.max(millis, (double) raceMillis);
        scale(GROWTH);
    }

    void won() {
        scale(1 / GROWTH);
    }

    /** Another has taken the lock before this program asked, when it had been free for so long. */
    void overtaken(long freeMillis) {
        scale(freeMillis > 2 * lastRaceMillis ? 0.5 : AGING);
    }

    private void scale(double factor) {
        double max = Math.min(LARGEST_MILLIS, Math.max((double) Loop.LONGEST_BACKOFF_MILLIS, GROWTH * lastRaceMillis));
        millis = Math.max(SMALLEST_MILLIS, Math.min(millis * factor, max));
    }
}

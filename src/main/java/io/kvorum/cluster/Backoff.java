package io.kvorum.cluster;

import io.kvorum.port.Entropy;

/**
 * Exponential backoff with jitter. The bound on the delay doubles with each attempt, up to a maximum. The actual delay
 * is random, between half of the bound and all of it, so that nodes that failed together do not retry together.
 */
public final class Backoff {
    private final long firstMillis;
    private final long maxMillis;
    private final Entropy entropy;

    /**
     * @param firstMillis the maximum delay before the second attempt, at least 1
     * @param maxMillis the maximum delay before any attempt, at least {@code firstMillis}
     */
    public Backoff(long firstMillis, long maxMillis, Entropy entropy) {
        if (firstMillis < 1 || maxMillis < firstMillis) {
            throw new IllegalArgumentException("The first backoff delay must be between 1 ms and the maximum delay ("
                    + maxMillis + " ms), got " + firstMillis + " ms");
        }
        this.firstMillis = firstMillis;
        this.maxMillis = maxMillis;
        this.entropy = entropy;
    }

    /**
     * The delay before the next attempt, in milliseconds.
     *
     * @param attempt the number of consecutive failed attempts, at least 1
     */
    public long delayMillis(int attempt) {
        if (attempt < 1) {
            throw new IllegalArgumentException("The attempt number must be at least 1, got " + attempt);
        }
        long longest = firstMillis;
        for (int i = 1; i < attempt && longest < maxMillis; i++) {
            longest = longest > maxMillis / 2 ? maxMillis : longest * 2;
        }
        long shortest = (longest + 1) / 2;
        return shortest + (long) (entropy.nextDouble() * (longest - shortest + 1));
    }

    public long maxMillis() {
        return maxMillis;
    }
}

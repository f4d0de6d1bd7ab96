package io.kvorum.node.meters;

/** The rate limit for logging recovery progress: the first step, then one per second, and the last. Not thread-safe. */
final class RecoveryPace {
    private static final long NANOS = 1_000_000_000;

    private boolean begun;
    private boolean ended;
    private long lastNanos;

    /**
     * Whether to log this step.
     *
     * @param bytesRead how much of {@code bytesTotal} has been read
     * @param nowNanos the time on a monotonic clock
     */
    boolean isDue(long bytesRead, long bytesTotal, long nowNanos) {
        boolean ends = bytesRead >= bytesTotal && !ended;
        boolean due = !ended && (!begun || ends || nowNanos - lastNanos >= NANOS);
        if (due) {
            lastNanos = nowNanos;
        }
        begun = true;
        ended |= ends;
        return due;
    }
}

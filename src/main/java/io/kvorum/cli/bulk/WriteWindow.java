package io.kvorum.cli.bulk;

/**
 * How much a run may have in flight. Like TCP's congestion window, it grows while the cluster keeps up and halves when it
 * does not. Sizes are {@linkplain io.kvorum.cli.entry.Item.Entry#weight weights}.
 */
final class WriteWindow {
    static final long MAX = 8 << 20;
    static final long MIN = 128 << 10;
    private static final long FIRST = 512 << 10;

    /** A node whose compaction lags holds each batch for longer than this. */
    private static final long SLOW_NANOS = 1_500_000_000;

    private long size = FIRST;

    long size() {
        return size;
    }

    /**
     * Adapts to a round that has ended.
     *
     * @param wasRepeated whether some of its requests had to be sent again
     */
    void adapt(long tookNanos, boolean wasRepeated) {
        size = wasRepeated || tookNanos > SLOW_NANOS ? Math.max(MIN, size / 2) : Math.min(MAX, size + size / 4);
    }
}

package io.kvorum.storage.space;

/** Decides when rewriting a whole table is worth the room that it frees. */
final class FullCompactions {
    /** A compaction that gains this part of the table costs at most so many times what was deleted. */
    private static final int MIN_FREED_PART = 20;

    /** Before a smaller gain, the disk rests so many times as long as the last compaction took. */
    private static final int RESTS = 20;

    private long lastFreedBytes;
    private long lastNanos;
    private long endedNanos;

    /**
     * A small gain counts only if it at least doubles the room for writes. It also waits for the end of the rest, unless it is more
     * than twice the last gain: an operator who deletes much must not wait because a little had expired before.
     *
     * @param roomBytes free space above the reserve; negative when writes are refused
     */
    boolean isWorthwhile(long freedBytes, long tableBytes, long roomBytes, long nowNanos) {
        boolean mayRepeat = freedBytes > 2 * lastFreedBytes || nowNanos - endedNanos >= RESTS * lastNanos;
        return freedBytes >= TableGuard.MIN_FREED_BYTES
                && (freedBytes >= tableBytes / MIN_FREED_PART || (freedBytes >= roomBytes && mayRepeat));
    }

    void ended(long freedBytes, long begunNanos, long nowNanos) {
        lastFreedBytes = freedBytes;
        lastNanos = nowNanos - begunNanos;
        endedNanos = nowNanos;
    }
}

package io.kvorum.storage.space;

/** The policy that decides when rewriting a whole table is worth the space that it frees. */
final class FullCompactions {
    /**
     * A compaction that frees at least the table's size divided by this number rewrites at most this many times the
     * deleted bytes.
     */
    private static final int MIN_FREED_PART = 20;

    /**
     * Before a compaction with a smaller gain, the disk rests for this many times the duration of the last compaction.
     */
    private static final int RESTS = 20;

    private long lastFreedBytes;
    private long lastNanos;
    private long endedNanos;

    /**
     * Whether to compact now. A small gain counts only if it at least doubles the space left for writes. It must also
     * wait until the disk has rested, unless it is more than twice the last gain: an operator who deletes a lot must
     * not wait because a few values expired earlier.
     *
     * @param roomBytes the free space above the reserve; negative while writes are refused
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

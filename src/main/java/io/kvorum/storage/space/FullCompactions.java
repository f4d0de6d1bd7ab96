package io.kvorum.storage.space;

import java.util.concurrent.TimeUnit;

/**
 * The policy that decides when to rewrite a whole table: when that frees enough space, and the wave of deletes is over.
 */
final class FullCompactions {
    /** Deleting that never ends gets its space back after this time. */
    static final long MAX_WAIT_NANOS = TimeUnit.HOURS.toNanos(6);

    /** The wait if space is short, or if most of the table is garbage. Any pause in the deletes ends it. */
    private static final long MAX_URGENT_WAIT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * A compaction that frees at least the table's size divided by this number rewrites at most this many times the
     * deleted bytes.
     */
    private static final int MIN_FREED_PART = 20;

    /**
     * A compaction that frees this many times what it keeps is urgent. All such compactions of one wave together
     * rewrite at most half of the table.
     */
    private static final int MAX_FREED_PER_KEPT = 2;

    /**
     * Before a compaction with a smaller gain, the disk rests for this many times the duration of the last compaction.
     */
    private static final int RESTS = 20;

    /** A wave lasts while the table loses its size divided by this number between pauses. A trickle is no wave. */
    private static final int STEP_PART = 1_000;

    /** A wave that has freed the table's size divided by this number is expected to end in a compaction. */
    private static final int LARGE_WAVE_PART = 100;

    /** A pause ends a wave once it is about as long as the compaction would take: ten seconds per GiB. */
    private static final long PAUSE_NANOS_PER_BYTE = 10;

    private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private long lastFreedBytes;
    private long lastNanos;
    private long endedNanos;

    /** The gain at the previous check. */
    private long checkedBytes;
    /** The gain at the latest step of a wave. */
    private long stepBytes;

    private long stepNanos;
    private boolean isWaiting;
    private long waitingSinceNanos;
    private boolean isExpected;

    /**
     * Whether to compact now. Called at regular intervals, except during a compaction.
     *
     * @param freedBytes what a compaction would free
     * @param tableBytes what it would keep
     * @param roomBytes the free space above the reserve; negative while writes are refused
     */
    boolean isDue(long freedBytes, long tableBytes, long roomBytes, long nowNanos) {
        boolean hasJustShrunk = freedBytes > checkedBytes;
        checkedBytes = freedBytes;
        boolean isInWave = isInWave(freedBytes, tableBytes, nowNanos);
        boolean isWorthwhile = isWorthwhile(freedBytes, tableBytes, roomBytes, nowNanos);
        boolean isLarge = freedBytes >= Math.max(TableGuard.MIN_FREED_BYTES, tableBytes / LARGE_WAVE_PART);
        isExpected = freedBytes < roomBytes && (isWorthwhile || (isInWave && isLarge));
        if (!isWorthwhile) {
            isWaiting = false;
            return false;
        }
        if (!isWaiting) {
            waitingSinceNanos = nowNanos;
        }
        long waitedNanos = nowNanos - waitingSinceNanos;
        boolean isUrgent = freedBytes >= roomBytes || freedBytes >= MAX_FREED_PER_KEPT * tableBytes;
        isWaiting = isUrgent
                ? hasJustShrunk && waitedNanos < MAX_URGENT_WAIT_NANOS
                : isInWave && waitedNanos < MAX_WAIT_NANOS;
        return !isWaiting;
    }

    /**
     * Whether the last check found a compaction due or likely to follow, and enough space for the table to keep its
     * removed rows until then.
     */
    boolean isExpected() {
        return isExpected;
    }

    private boolean isInWave(long freedBytes, long tableBytes, long nowNanos) {
        if (freedBytes - stepBytes > tableBytes / STEP_PART) {
            stepBytes = freedBytes;
            stepNanos = nowNanos;
        }
        stepBytes = Math.min(stepBytes, freedBytes);
        return nowNanos - stepNanos < Math.min(MAX_PAUSE_NANOS, MIN_PAUSE_NANOS + tableBytes * PAUSE_NANOS_PER_BYTE);
    }

    /**
     * A small gain counts only if it at least doubles the space left for writes. It must also wait until the disk has
     * rested, unless it is more than twice the last gain: an operator who deletes a lot must not wait because a few
     * values expired earlier.
     */
    private boolean isWorthwhile(long freedBytes, long tableBytes, long roomBytes, long nowNanos) {
        boolean mayRepeat = freedBytes > 2 * lastFreedBytes || nowNanos - endedNanos >= RESTS * lastNanos;
        return freedBytes >= TableGuard.MIN_FREED_BYTES
                && (freedBytes >= tableBytes / MIN_FREED_PART || (freedBytes >= roomBytes && mayRepeat));
    }

    void ended(long freedBytes, long begunNanos, long nowNanos) {
        lastFreedBytes = freedBytes;
        lastNanos = nowNanos - begunNanos;
        endedNanos = nowNanos;
        checkedBytes = 0;
        stepBytes = 0;
    }
}

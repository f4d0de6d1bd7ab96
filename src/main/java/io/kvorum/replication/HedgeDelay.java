package io.kvorum.replication;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tracks replica response times to decide when a read is hedged. A read that waits longer than usual also asks another
 * replica, and a replica that is repeatedly late is no longer asked first. Confined to one event loop.
 *
 * @see <a href="https://research.google/pubs/the-tail-at-scale/">Dean and Barroso, The Tail at Scale: hedged
 *     requests</a>
 */
final class HedgeDelay {
    /** The number of recent response times that the percentile is computed from. */
    private static final int REMEMBERED = 256;

    /** The delay is recomputed after this many new response times. */
    private static final int REMADE_AFTER = 32;

    private static final double PERCENTILE = 0.95;
    /**
     * The factor between the percentile and the delay. A second call has a cost too, so a replica gets more than the
     * usual time.
     */
    private static final int GENEROSITY = 2;

    private static final long MIN_MILLIS = 5;
    /**
     * A replica counts as slow after this many late responses in a row. A single one may be due to a garbage collection
     * pause.
     */
    private static final int SLOW_AFTER = 3;

    /**
     * Response times are counted in a logarithmic histogram, indexed by the leading bits of their float representation:
     * sixteen buckets per doubling, from an eighth of a millisecond to an hour. Sorting the times repeatedly cost as much
     * as all other processing of a response.
     */
    private static final int STEP_SHIFT = 19;

    private static final int FIRST_STEP = Float.floatToIntBits(1 << 17) >>> STEP_SHIFT;
    private static final int STEPS = 25 * 16;

    private final long maxMillis;

    /** A ring buffer with the histogram bucket of each recent sample. */
    private final short[] recentSteps = new short[REMEMBERED];

    /** The histogram: how many samples in the ring buffer fall into each bucket. */
    private final short[] counts = new short[STEPS];

    /** The consecutive late responses of each replica. A timely response removes the entry. */
    private final Map<String, Integer> lateInARow = new HashMap<>();

    /** The total number of samples, which also gives the next position in the ring buffer. */
    private long answers;

    /** The current hedge delay; {@link Long#MAX_VALUE} until there are enough samples. */
    private long patienceMillis = Long.MAX_VALUE;

    /**
     * Creates a tracker without samples.
     *
     * @param maxMillis the maximum of a delay that is computed from samples
     */
    HedgeDelay(long maxMillis) {
        this.maxMillis = Math.max(MIN_MILLIS, maxMillis);
    }

    /** How long to wait for responses before another replica is asked. Unlimited until there are enough samples. */
    long patienceMillis() {
        return patienceMillis;
    }

    /**
     * Like {@link #patienceMillis()}, but returns the guess until there are enough samples. A node may serve only a few
     * lists while it runs.
     */
    long patienceMillis(long guessMillis) {
        return patienceMillis == Long.MAX_VALUE ? guessMillis : patienceMillis;
    }

    /** Records how long a replica took to respond. */
    void answered(String node, long nanos) {
        if (TimeUnit.NANOSECONDS.toMillis(nanos) >= patienceMillis) {
            late(node);
        } else if (!lateInARow.isEmpty()) {
            lateInARow.remove(node);
        }
        // A slow replica's response times must not raise the percentile.
        if (!isSlow(node)) {
            remember(nanos);
            if (answers % REMADE_AFTER == 0) {
                remake();
            }
        }
    }

    private void remember(long nanos) {
        int at = (int) (answers % REMEMBERED);
        if (answers >= REMEMBERED) {
            counts[recentSteps[at]]--;
        }
        int step = (Float.floatToIntBits((float) nanos) >>> STEP_SHIFT) - FIRST_STEP;
        recentSteps[at] = (short) Math.max(0, Math.min(STEPS - 1, step));
        counts[recentSteps[at]]++;
        answers++;
    }

    private void remake() {
        int remembered = (int) Math.min(answers, REMEMBERED);
        int slower = remembered - 1 - (int) (PERCENTILE * (remembered - 1));
        int step = STEPS - 1;
        while (counts[step] <= slower) {
            slower -= counts[step--];
        }
        // The lower bound of the next bucket is greater than every time in this bucket.
        long usual = (long) Float.intBitsToFloat((FIRST_STEP + step + 1) << STEP_SHIFT);
        long millis = TimeUnit.NANOSECONDS.toMillis(GENEROSITY * usual) + 1;
        patienceMillis = Math.max(MIN_MILLIS, Math.min(maxMillis, millis));
    }

    /** Records that a replica has not responded within the delay. */
    void late(String node) {
        lateInARow.merge(node, 1, Integer::sum);
    }

    /** Whether the replica has been late several times in a row, and not on time since. */
    boolean isSlow(String node) {
        // Every read calls this for every replica, and the map is usually empty.
        return !lateInARow.isEmpty() && lateInARow.getOrDefault(node, 0) >= SLOW_AFTER;
    }
}

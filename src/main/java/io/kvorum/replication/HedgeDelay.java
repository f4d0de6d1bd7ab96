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
public final class HedgeDelay {
    /** The number of recent response times that the percentile is computed from. */
    private static final int WINDOW_SIZE = 256;

    /** The delay is recomputed after this many new response times. */
    private static final int RECOMPUTE_INTERVAL = 32;

    private static final double PERCENTILE = 0.95;
    /**
     * The factor between the percentile and the delay. A second call has a cost too, so a replica gets more than the
     * usual time.
     */
    private static final int DELAY_FACTOR = 2;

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
    private static final int BUCKET_SHIFT = 19;

    private static final int FIRST_BUCKET = Float.floatToIntBits(1 << 17) >>> BUCKET_SHIFT;
    private static final int BUCKETS = 25 * 16;

    private final long maxMillis;

    /** A ring buffer with the histogram bucket of each recent sample. */
    private final short[] recentBuckets = new short[WINDOW_SIZE];

    /** The histogram: how many samples in the ring buffer fall into each bucket. */
    private final short[] counts = new short[BUCKETS];

    /** The consecutive late responses of each replica. A timely response removes the entry. */
    private final Map<String, Integer> lateInARow = new HashMap<>();

    /** The total number of samples, which also gives the next position in the ring buffer. */
    private long samples;

    /** The current hedge delay; {@link Long#MAX_VALUE} until there are enough samples. */
    private long delayMillis = Long.MAX_VALUE;

    /**
     * Creates a tracker without samples.
     *
     * @param maxMillis the maximum of a delay that is computed from samples
     */
    public HedgeDelay(long maxMillis) {
        this.maxMillis = Math.max(MIN_MILLIS, maxMillis);
    }

    /** How long to wait for responses before another replica is asked. Unlimited until there are enough samples. */
    long delayMillis() {
        return delayMillis;
    }

    /**
     * Like {@link #delayMillis()}, but returns the guess until there are enough samples. A node may serve only a few
     * lists while it runs.
     */
    public long delayMillis(long guessMillis) {
        return delayMillis == Long.MAX_VALUE ? guessMillis : delayMillis;
    }

    /** Records how long a replica took to respond. */
    public void responded(String node, long nanos) {
        if (TimeUnit.NANOSECONDS.toMillis(nanos) >= delayMillis) {
            recordLate(node);
        } else if (!lateInARow.isEmpty()) {
            lateInARow.remove(node);
        }
        // A slow replica's response times must not raise the percentile.
        if (!isSlow(node)) {
            addSample(nanos);
            if (samples % RECOMPUTE_INTERVAL == 0) {
                recomputeDelay();
            }
        }
    }

    private void addSample(long nanos) {
        int at = (int) (samples % WINDOW_SIZE);
        if (samples >= WINDOW_SIZE) {
            counts[recentBuckets[at]]--;
        }
        int bucket = (Float.floatToIntBits((float) nanos) >>> BUCKET_SHIFT) - FIRST_BUCKET;
        recentBuckets[at] = (short) Math.max(0, Math.min(BUCKETS - 1, bucket));
        counts[recentBuckets[at]]++;
        samples++;
    }

    private void recomputeDelay() {
        int windowSize = (int) Math.min(samples, WINDOW_SIZE);
        int slower = windowSize - 1 - (int) (PERCENTILE * (windowSize - 1));
        int bucket = BUCKETS - 1;
        while (counts[bucket] <= slower) {
            slower -= counts[bucket--];
        }
        // The lower bound of the next bucket is greater than every time in this bucket.
        long percentileNanos = (long) Float.intBitsToFloat((FIRST_BUCKET + bucket + 1) << BUCKET_SHIFT);
        long millis = TimeUnit.NANOSECONDS.toMillis(DELAY_FACTOR * percentileNanos) + 1;
        delayMillis = Math.max(MIN_MILLIS, Math.min(maxMillis, millis));
    }

    /** Records that a replica has not responded within the delay. */
    public void recordLate(String node) {
        lateInARow.merge(node, 1, Integer::sum);
    }

    /** Whether the replica has been late several times in a row, and not on time since. */
    boolean isSlow(String node) {
        // Every read calls this for every replica, and the map is usually empty.
        return !lateInARow.isEmpty() && lateInARow.getOrDefault(node, 0) >= SLOW_AFTER;
    }
}

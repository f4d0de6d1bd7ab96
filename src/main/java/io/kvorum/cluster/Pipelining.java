package io.kvorum.cluster;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether queued items are sent to a node without waiting for the requests in flight. Waiting makes batches
 * larger, which pays while processors are the limit. While the network is the limit, it only adds a round trip.
 *
 * <p>Response times tell the two apart, as in delay-based congestion control. The fastest responses give the <i>base</i>
 * time, and whatever a typical response takes beyond that is queueing. The more queueing, the more items a further
 * request must carry. Too many small requests cause queueing themselves, so the batch size settles. Confined to one
 * event loop.
 */
public final class Pipelining {
    /** At this congestion nothing is pipelined. A route starts here, until its responses show otherwise. */
    private static final double SATURATED = 4;

    /** The lowest congestion, so that a few dozen slow responses are enough to leave it. */
    private static final double IDLE = 0.05;

    /** Each response moves the congestion up or down by this factor. That finds the median, which ignores pauses. */
    private static final double STEP = 1.06;

    /** A response lowers the base by at most this fraction, because a few are fast only for having had nothing to do. */
    private static final int BASE_FALL = 16;

    /** A response raises the base by at most this fraction, so that it follows a longer route, but not a busy minute. */
    private static final int BASE_RISE = 8192;

    /** A node that is silent for this many base times may be frozen. Items are better kept where they can still fail over. */
    private static final int STALLED_AFTER = 4;

    private final long nearNanos;
    private final int requestCost;

    /** The base times of requests that only read, and of those that wait for a disk; 0 until measured. */
    private long readBaseNanos;

    private long writeBaseNanos;

    /** The median queueing time, as a multiple of the base time. */
    private double congestion = SATURATED;

    private long silentSinceNanos;

    /**
     * Creates the state of a route that has not been measured.
     *
     * @param nearMillis a node that responds faster than this is always worth waiting for
     * @param requestCost how many items justify a further request when queueing takes as long as the base time
     */
    public Pipelining(long nearMillis, int requestCost) {
        this.nearNanos = TimeUnit.MILLISECONDS.toNanos(nearMillis);
        this.requestCost = requestCost;
    }

    /** Records that a request is sent while none is in flight. The node owed no response until now. */
    public void resumed(long nowNanos) {
        silentSinceNanos = nowNanos;
    }

    /** Records a request that the node has served. A refusal says nothing about the route. */
    public void served(boolean onlyReads, long sentNanos, long nowNanos) {
        silentSinceNanos = nowNanos;
        long took = nowNanos - sentNanos;
        long old = onlyReads ? readBaseNanos : writeBaseNanos;
        long base = old == 0 ? took : Math.max(old - old / BASE_FALL, Math.min(old + old / BASE_RISE, took));
        if (onlyReads) {
            readBaseNanos = base;
        } else {
            writeBaseNanos = base;
        }
        boolean rises = Math.min(base, took) < nearNanos || (double) (took - base) > congestion * (double) base;
        congestion = rises ? Math.min(SATURATED, congestion * STEP) : Math.max(IDLE, congestion / STEP);
    }

    /** Whether this many items are worth a further request now. */
    public boolean allows(int items, long nowNanos) {
        return congestion < SATURATED
                && items >= Math.max(1, (int) (congestion * requestCost))
                && nowNanos - silentSinceNanos < STALLED_AFTER * Math.max(readBaseNanos, writeBaseNanos);
    }

    /** Whether reads have shown that a write spends more time on the network than on disks. */
    public boolean isNetworkBound() {
        return readBaseNanos >= nearNanos && 2 * readBaseNanos > writeBaseNanos;
    }
}

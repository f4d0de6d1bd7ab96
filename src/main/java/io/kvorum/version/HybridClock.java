package io.kvorum.version;

import java.util.function.LongSupplier;

/**
 * A hybrid logical clock: it issues increasing timestamps that exceed every timestamp this node has seen.
 *
 * <p>The exception is a timestamp so far ahead of the wall clock that other nodes would refuse it. Such a timestamp
 * comes from a wrong clock, and is ignored so that the error does not persist after that clock is corrected.
 *
 * <p>Not thread-safe: confined to the storage loop.
 */
public final class HybridClock {
    private final LongSupplier wallMillis;
    private final long maxAheadMillis;
    private HybridTimestamp last = HybridTimestamp.ZERO;

    /**
     * @param wallMillis the wall clock, in milliseconds since 1970; may jump in either direction
     * @param maxAheadMillis how far a timestamp may be ahead of the wall clock and still be trusted
     */
    public HybridClock(LongSupplier wallMillis, long maxAheadMillis) {
        this.wallMillis = wallMillis;
        this.maxAheadMillis = maxAheadMillis;
    }

    /**
     * Issues the next timestamp. It always exceeds {@code floor}, and also everything that this clock has issued or
     * observed, unless that is too far ahead of the wall clock.
     */
    public HybridTimestamp tick(HybridTimestamp floor) {
        HybridTimestamp wall = HybridTimestamp.ofMillis(Math.max(0, wallMillis.getAsLong()));
        boolean wasWrong = last.millis() - wall.millis() > maxAheadMillis;
        HybridTimestamp after = wasWrong ? floor : last.max(floor);
        last = wall.compareTo(after) > 0 ? wall : after.next();
        return last;
    }

    /** Records a timestamp from elsewhere, so that the next timestamp issued here exceeds it. */
    public void observe(HybridTimestamp seen) {
        last = last.max(seen);
    }

    /**
     * The current time, in milliseconds since 1970. This is the wall clock, or the time of {@link #last} if that is
     * ahead by no more than the limit.
     */
    public long millis() {
        long wall = Math.max(0, wallMillis.getAsLong());
        return last.millis() > wall && last.millis() - wall <= maxAheadMillis ? last.millis() : wall;
    }

    /** How many milliseconds the timestamp is ahead of the wall clock; 0 if it is not ahead. */
    public long aheadMillis(HybridTimestamp timestamp) {
        return Math.max(0, timestamp.millis() - wallMillis.getAsLong());
    }

    /** The last timestamp issued, or the greatest one observed since then. */
    public HybridTimestamp last() {
        return last;
    }
}

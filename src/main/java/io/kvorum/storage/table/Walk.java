package io.kvorum.storage.table;

import io.kvorum.ring.KeyRanges;
import java.util.function.Predicate;

/**
 * A scan of a store in slices, between which the store may change. It visits every record that matches its
 * {@link Selection} for the whole duration of the scan. Each slice shows the records' current state, however long the
 * scan has paused. A scan needs no closing. Used on the store's thread.
 */
public interface Walk {

    /** Records examined in one slice, which takes about two milliseconds. */
    int SLICE_LOOKED_AT = 4_096;

    /**
     * Visits the next slice, which may be empty.
     *
     * @param action returns whether it accepts more records
     * @return whether another slice follows
     */
    boolean next(long nowMillis, Predicate<StoredRecord> action);

    /** Prefetches the next slice, as a {@link Prefetcher} does. */
    default void prefetch(Runnable then) {
        then.run();
    }

    /**
     * Visits the next slice as hashes, without reading values. Only the selection's {@linkplain Selection#ranges
     * ranges} apply. A scan uses either this method or {@link #next}, never both.
     *
     * @return whether another slice follows
     */
    boolean nextHashes(Hashes hashes);

    /** Prefetches for {@link #nextHashes}. */
    default void prefetchHashes(Runnable then) {
        then.run();
    }

    /**
     * Returns this scan, which must not have begun, as one whose {@link #next} leaves damaged records out instead of
     * failing. After damage it may visit records twice, and in another order.
     */
    default Walk skippingDamage() {
        return this;
    }

    /** Ranges that contain all keys that {@link #skippingDamage} has left out. Complete only after the last slice. */
    default KeyRanges unreadable() {
        return KeyRanges.NONE;
    }

    /** Returns an independent scan that continues from the same position. */
    Walk copy();

    /** A visitor that receives each record's ring position and the hash of its dots. */
    interface Hashes {
        void visit(long position, long hash);
    }
}

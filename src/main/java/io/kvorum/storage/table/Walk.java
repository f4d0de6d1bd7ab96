package io.kvorum.storage.table;

import java.util.function.Predicate;

/**
 * A pass over a store in slices, between which the store may change. It shows every record that belongs to its {@link Selection}
 * from its beginning to its end. A slice shows records as they are then,
 * however long the walk has paused. It needs no closing. Used on the store's thread.
 */
public interface Walk {

    /** Records looked at in one slice: about two milliseconds. */
    int SLICE_LOOKED_AT = 4_096;

    /**
     * Shows the next slice, which may be empty.
     *
     * @param action says whether there is room for more
     * @return whether another slice follows
     */
    boolean next(long nowMillis, Predicate<StoredRecord> action);

    /** Prepares the next slice, as a {@link Prefetcher} does. */
    default void prefetch(Runnable then) {
        then.run();
    }

    /**
     * Shows the next slice as hashes, without reading values. Only the selection's {@linkplain Selection#ranges ranges} count. A walk
     * uses either this method or {@link #next}.
     *
     * @return whether another slice follows
     */
    boolean nextHashes(Hashes hashes);

    /** Prepares {@link #nextHashes}. */
    default void prefetchHashes(Runnable then) {
        then.run();
    }

    /** A walk that goes on from the same place, independently of this one. */
    Walk copy();

    /** Sees where a record is on the ring, and the hash of its dots. */
    interface Hashes {
        void visit(long position, long hash);
    }
}

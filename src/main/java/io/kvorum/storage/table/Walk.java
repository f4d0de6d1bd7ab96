package io.kvorum.storage.table;

import java.util.Iterator;
import java.util.function.Predicate;

/**
 * A pass over a store in slices, between which the store may change. It shows every record that belongs to its {@link Selection}
 * from its beginning to its end. It needs no closing. Used on the store's thread.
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

    /** A walk that looks at each of these records. */
    static Walk over(Iterator<StoredRecord> records, Selection selection) {
        return (nowMillis, action) -> {
            boolean hasRoom = true;
            for (int i = 0; i < SLICE_LOOKED_AT && hasRoom && records.hasNext(); i++) {
                StoredRecord record = records.next();
                hasRoom = !selection.includes(record, nowMillis) || action.test(record);
            }
            return records.hasNext();
        };
    }
}

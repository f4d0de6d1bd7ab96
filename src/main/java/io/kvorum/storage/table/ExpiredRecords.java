package io.kvorum.storage.table;

import io.kvorum.version.Expiry;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * A coarse index that finds the records of one {@link Expired kind} without a full scan. For each part of the
 * {@link KeyTable} it keeps the earliest time at which a record may be due. It costs nothing if no record is ever due,
 * and searches few parts if few are. Not thread-safe.
 */
final class ExpiredRecords implements KeyTable.Observer {
    /** Records examined in one call, which takes about a millisecond. */
    private static final int AT_ONCE = 4_096;

    private final ToLongFunction<Packed> endOf;

    /**
     * For each part, a lower bound on the due times of its records. Null until the first record with a due time is
     * stored.
     */
    private long[] first;

    /**
     * Creates an empty index.
     *
     * @param endOf gives a record's due time, or {@link Expiry#NEVER_MILLIS} for a record of another kind
     */
    ExpiredRecords(ToLongFunction<Packed> endOf) {
        this.endOf = endOf;
    }

    @Override
    public void changing(int part, Packed before, Packed after) {
        long end = after == null ? Expiry.NEVER_MILLIS : endOf.applyAsLong(after);
        if (end != Expiry.NEVER_MILLIS) {
            if (first == null) {
                first = new long[KeyTable.PARTS];
                Arrays.fill(first, Expiry.NEVER_MILLIS);
            }
            first[part] = Math.min(first[part], end);
        }
    }

    /**
     * Visits, in place, some of the records that are due by {@code untilMillis}.
     *
     * @param from the part to start with, 0 in the first call
     * @param action returns whether it accepts more records; the current part is finished either way
     * @return the part to continue with, or {@link KeyTable#PARTS} at the end
     */
    int next(KeyTable table, int from, long untilMillis, Predicate<Packed> action) {
        if (first == null) {
            return KeyTable.PARTS;
        }
        int part = from;
        int seen = 0;
        boolean room = true;
        while (part < KeyTable.PARTS && seen < AT_ONCE && room) {
            if (first[part] <= untilMillis) {
                Search search = new Search(untilMillis, action);
                seen += table.forEach(part, search::look);
                // The caller may be unable to clean up a record yet, so its due time counts until the record is gone.
                first[part] = search.first;
                room = search.room;
            }
            part++;
        }
        return part;
    }

    /** A scan of one part, which also recomputes the part's earliest due time. */
    private final class Search {
        private final long untilMillis;
        private final Predicate<Packed> action;
        private long first = Expiry.NEVER_MILLIS;
        private boolean room = true;

        Search(long untilMillis, Predicate<Packed> action) {
            this.untilMillis = untilMillis;
            this.action = action;
        }

        void look(Packed record) {
            long end = endOf.applyAsLong(record);
            first = Math.min(first, end);
            if (end <= untilMillis) {
                room &= action.test(record);
            }
        }
    }
}

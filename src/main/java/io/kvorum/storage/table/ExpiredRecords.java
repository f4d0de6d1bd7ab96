package io.kvorum.storage.table;

import io.kvorum.version.Expiry;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Finds the records of one {@link Expired kind}, without a look at all others: of each part of the table it knows from when on there
 * may be one. A store in which nothing ends pays nothing, and one with few that end has few parts to search. One thread at a time.
 */
final class ExpiredRecords implements KeyTable.Observer {
    /** Records that are looked at in one go: about a millisecond. */
    private static final int AT_ONCE = 4_096;

    private final ToLongFunction<Packed> endOf;

    /** Never later than when the first record of the part is needed no more; null before anything ended by itself. */
    private long[] first;

    /** @param endOf from when on a record is to be shown; {@link Expiry#NEVER_MILLIS} for those of other kinds */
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
     * Shows, where they lie, records that are needed no longer than until then.
     *
     * @param from the part to begin with, 0 at first
     * @param action says whether there is room for more; the part is gone through to its end anyway
     * @return the part to go on with; {@link KeyTable#PARTS} when that is all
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
                // Whoever is shown a record may have to leave it for now, so it stays in mind until it is gone.
                first[part] = search.first;
                room = search.room;
            }
            part++;
        }
        return part;
    }

    /** A look at all records of a part. */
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

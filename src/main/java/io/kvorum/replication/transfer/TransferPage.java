package io.kvorum.replication.transfer;

import io.kvorum.ring.KeyRanges;
import io.kvorum.version.Record;
import java.util.List;
import java.util.Locale;

/**
 * One page of the records that a source holds for a receiving node.
 *
 * @param records the records, whose checksums have been verified
 * @param cursor requests the next page; null on the last page
 * @param total the number of records in all pages; known only on the last page
 * @param state how complete the source's records are; null except on the last page
 * @param offer what the source says instead of sending a first page; otherwise null
 * @param unreadable the keys for which the source does not count, because bad blocks hide their records; known only on
 *     the last page
 * @param promisedMillis a time later than all Paxos promises that the source's records lack, which the receiver must
 *     inherit before it merges any. 0 if there are none, and after the first page or the offer
 */
public record TransferPage(
        List<Record> records,
        String cursor,
        long total,
        State state,
        TransferOffer offer,
        KeyRanges unreadable,
        long promisedMillis) {
    /** Whether the source has all the keys that were ever assigned to it, up to the epoch in the request. */
    public enum State {
        /** The source has all those keys, or has handed them over. */
        WHOLE,
        /** The source is still receiving keys that it lacks, and may have lost writes that it acknowledged. */
        RECEIVING,
        /**
         * The source is still receiving keys that it has gained, but has every write that it acknowledged. From level
         * 7.
         */
        GAINING,
        /** Some keys were reassigned before the source had received them, so it never will. */
        PASSED_OVER;

        /** The name used in JSON, for example {@code passed_over}. */
        public String wireName() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** The state with the given name; null if there is none. */
        public static State ofWireName(String name) {
            for (State state : values()) {
                if (state.wireName().equals(name)) {
                    return state;
                }
            }
            return null;
        }
    }

    public TransferPage {
        records = List.copyOf(records);
    }

    public TransferPage(List<Record> records, String cursor, long total, State state) {
        this(records, cursor, total, state, null, KeyRanges.NONE, 0);
    }

    public static TransferPage of(TransferOffer offer) {
        return new TransferPage(List.of(), null, 0, null, offer, KeyRanges.NONE, 0);
    }

    /** This page, from a source that could not read these keys. */
    public TransferPage without(KeyRanges keys) {
        return new TransferPage(records, cursor, total, state, offer, keys, promisedMillis);
    }

    public TransferPage promising(long millis) {
        return new TransferPage(records, cursor, total, state, offer, unreadable, millis);
    }

    /** Whether this page or offer shows that the source cannot deliver all that it should. */
    boolean isIncomplete() {
        State ofSource = offer == null ? state : offer.state();
        return !unreadable.isEmpty() || (ofSource != null && ofSource != State.WHOLE);
    }

    /** The size of the records as lines. */
    long bytes() {
        return records.stream().mapToLong(record -> record.line().length).sum();
    }

    /**
     * This page, marked as coming from a permanently incomplete source, regardless of the state that the source
     * reported.
     */
    public TransferPage passedOver() {
        return state == null
                ? this
                : new TransferPage(records, cursor, total, State.PASSED_OVER, null, unreadable, promisedMillis);
    }
}

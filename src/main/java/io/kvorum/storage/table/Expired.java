package io.kvorum.storage.table;

import io.kvorum.version.Attributes;
import io.kvorum.version.Expiry;
import io.kvorum.version.Receipts;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Versioned;

/**
 * The kinds of cleanup for which a record becomes due as time passes. Both storage engines index their records by
 * {@link #dueMillis}, so they find the records of each kind without a full scan. The task that does the cleanup adds
 * the waiting period for its kind.
 */
public enum Expired {
    /** Records that are no longer needed at all; see {@link Versioned#neededUntilMillis}. */
    RECORDS,
    /** Keys without a Paxos promise that still hold an expired value. */
    PLAIN_VALUES,
    /** Reserved keys (those with a promise) that still hold an expired value. */
    RESERVED_VALUES,
    /** Reserved keys without a value; see {@link ReservedKeys#unusedSinceMillis}. */
    RESERVED_KEYS,
    /**
     * Reserved keys whose {@link Receipts} are worth stripping. They are due from the time of their last Paxos round.
     */
    RECEIPTS,
    /** Records without a value. They are due from the time of their last write. */
    TOMBSTONES;

    /** Longer receipts are worth stripping whatever they contain, so writes to a busy key need not decode them. */
    private static final int SHORT_RECEIPTS_BYTES = 512;

    /**
     * Returns when the record becomes due for this cleanup, in epoch milliseconds, or {@link Expiry#NEVER_MILLIS} if
     * time alone never makes it due.
     */
    public long dueMillis(Versioned state) {
        return switch (this) {
            case RECORDS -> state.neededUntilMillis();
            case PLAIN_VALUES -> state.isReserved() ? Expiry.NEVER_MILLIS : state.firstExpiryMillis();
            case RESERVED_VALUES -> state.isReserved() ? state.firstExpiryMillis() : Expiry.NEVER_MILLIS;
            case RESERVED_KEYS -> ReservedKeys.unusedSinceMillis(state);
            case RECEIPTS -> hasReceiptsToStrip(state) ? state.latest().millis() : Expiry.NEVER_MILLIS;
            case TOMBSTONES ->
                state.hasValue() ? Expiry.NEVER_MILLIS : state.maxTimestamp().millis();
        };
    }

    /**
     * Returns the record after the cleanup that a node may do on its own. Removing a record needs the other nodes'
     * agreement.
     */
    public Versioned swept(Versioned state, long untilMillis) {
        return switch (this) {
            case PLAIN_VALUES, RESERVED_VALUES -> state.withoutValues(value -> value.isOver(untilMillis));
            case RECEIPTS -> Receipts.stripped(state);
            case RECORDS, RESERVED_KEYS, TOMBSTONES -> state;
        };
    }

    private static boolean hasReceiptsToStrip(Versioned state) {
        if (!state.isReserved() || state.siblings().size() != 1) {
            return false;
        }
        byte[] fields = state.last().attributes().fields();
        return Attributes.mayHaveReceiptsToStrip(fields, 0, fields.length)
                && (fields.length > SHORT_RECEIPTS_BYTES || Receipts.areWorthStripping(state));
    }
}

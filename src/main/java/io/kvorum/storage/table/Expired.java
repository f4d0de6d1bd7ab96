package io.kvorum.storage.table;

import io.kvorum.version.Attributes;
import io.kvorum.version.Expiry;
import io.kvorum.version.Receipts;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Versioned;

/**
 * What becomes due for a record as time passes. {@link #dueMillis} is the one rule by which both engines index their records, so that
 * they find each kind without a look at all others. Whoever does the work adds the waiting time of its kind.
 */
public enum Expired {
    /** Records that nobody has to know of any more; see {@link Versioned#neededUntilMillis}. */
    RECORDS,
    /** Keys without a promise that still hold a value which has expired. */
    PLAIN_VALUES,
    /** Reserved keys that still hold a value which has expired. */
    RESERVED_VALUES,
    /** Reserved keys without a value; see {@link ReservedKeys#unusedSinceMillis}. */
    RESERVED_KEYS,
    /** Reserved keys whose {@link Receipts} are worth stripping, from the time of their last round. */
    RECEIPTS,
    /** Records without a value, from the time of their last write. */
    TOMBSTONES;

    /** Longer receipts are worth stripping whatever they say, so the writes of a busy key need not decode them. */
    private static final int SHORT_RECEIPTS_BYTES = 512;

    /** From when on a record is of this kind, in milliseconds since 1970; {@link Expiry#NEVER_MILLIS} if it has to change first. */
    public long dueMillis(Versioned state) {
        return switch (this) {
            case RECORDS -> state.neededUntilMillis();
            case PLAIN_VALUES -> state.isReserved() ? Expiry.NEVER_MILLIS : state.firstExpiryMillis();
            case RESERVED_VALUES -> state.isReserved() ? state.firstExpiryMillis() : Expiry.NEVER_MILLIS;
            case RESERVED_KEYS -> ReservedKeys.unusedSinceMillis(state);
            case RECEIPTS -> hasReceiptsToStrip(state) ? state.latest().millis() : Expiry.NEVER_MILLIS;
            case TOMBSTONES -> state.values().isEmpty() ? state.maxTimestamp().millis() : Expiry.NEVER_MILLIS;
        };
    }

    /** What a node may reduce a record of this kind to without asking others. Removing a record needs their agreement. */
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

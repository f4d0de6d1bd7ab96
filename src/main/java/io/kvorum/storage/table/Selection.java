package io.kvorum.storage.table;

import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RangeKeys;
import java.util.function.Predicate;

/**
 * The records that a {@link Walk} shows. A store may use an index for any of the conditions.
 *
 * @param keys asked on any thread; a {@link RangeKeys} also tells where on the ring they are
 * @param reservedOnly only keys that have a promise
 * @param deletedBefore unless 0, only records without a current value that were written before, in milliseconds since 1970
 */
public record Selection(Predicate<String> keys, boolean reservedOnly, long deletedBefore) {

    public static final Selection ALL = new Selection(key -> true, false, 0);

    /** Where on the ring the records may be. */
    public KeyRanges ranges() {
        return keys instanceof RangeKeys named ? named.ranges() : KeyRanges.ALL;
    }

    /** Whether the record meets all conditions at this time. */
    public boolean includes(StoredRecord record, long nowMillis) {
        return (!reservedOnly || record.isReserved())
                && (deletedBefore == 0
                        || (record.timestamp().millis() < deletedBefore && !record.hasValueAt(nowMillis)))
                && keys.test(record.key());
    }
}

package io.kvorum.storage.table;

import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RangeKeys;
import java.util.function.Predicate;

/**
 * The conditions that select the records of a {@link Walk}. A store may use an index for any of them.
 *
 * @param keys the key filter, which may be called from any thread. A {@link RangeKeys} also gives the keys' ranges on
 *     the ring, and a {@link io.kvorum.ring.KeysAfter} where they begin
 * @param reservedOnly selects only keys that have a Paxos promise
 * @param deletedBefore unless 0, selects only records that have no current value and were written before this time, in
 *     epoch milliseconds
 */
public record Selection(Predicate<String> keys, boolean reservedOnly, long deletedBefore) {

    public static final Selection ALL = new Selection(key -> true, false, 0);

    /** Returns the ring ranges that may contain selected records. */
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

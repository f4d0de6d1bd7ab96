package io.kvorum.storage.table;

import io.kvorum.ring.Buckets;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The memory engine's {@link RangeDigests}, which anti-entropy compares. They cost nothing until they are first
 * requested. Then the table is scanned part by part, and changes to scanned parts update the digests. Not thread-safe.
 */
final class SectionDigests implements KeyTable.Observer {
    /** Records hashed in one step, which takes about a millisecond. */
    private static final int AT_ONCE = 4_096;

    private final ToLongFunction<Packed> hash;
    /** Null until the first request. */
    private RangeDigests digests;

    /** The number of table parts that the digests include so far. */
    private int parts;

    /** Creates digests that use this hash of a record's content. */
    SectionDigests(ToLongFunction<Packed> hash) {
        this.hash = hash;
    }

    /** Starts over, unless the digests already have these borders. */
    void divideAt(List<Long> borders) {
        if (digests == null || !digests.hasBorders(borders)) {
            digests = new RangeDigests(borders);
            parts = 0;
        }
    }

    /** Continues the scan. Returns the buckets' digests once the scan is complete, and null until then. */
    long[] next(KeyTable table, Buckets buckets) {
        if (digests == null) {
            divideAt(List.of());
        }
        int seen = 0;
        while (parts < KeyTable.PARTS && seen < AT_ONCE) {
            seen += table.forEach(parts, record -> digests.toggle(record.position(), hash.applyAsLong(record)));
            parts++;
        }
        return parts == KeyTable.PARTS ? digests.of(buckets) : null;
    }

    @Override
    public void changing(int part, Packed before, Packed after) {
        if (part < parts) {
            digests.toggle((after == null ? before : after).position(), hash(before) ^ hash(after));
        }
    }

    private long hash(Packed recordOrNull) {
        return recordOrNull == null ? 0 : hash.applyAsLong(recordOrNull);
    }
}

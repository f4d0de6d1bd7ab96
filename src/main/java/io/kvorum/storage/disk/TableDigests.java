package io.kvorum.storage.disk;

import io.kvorum.port.Background;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Table;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.Sections;
import io.kvorum.storage.table.RangeDigests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * The disk engine's {@link RangeDigests}. They are computed slice by slice from the hash rows, and then kept
 * up to date. Used on the store's thread.
 */
final class TableDigests {
    private static final byte[] END = Rows.section(Sections.COUNT);

    /** Null until the first request. */
    private RangeDigests digests;
    /** The digests include the rows before the cursor. Null once they include all rows. */
    private byte[] cursor = Rows.HASHES;

    boolean isComplete() {
        return cursor == null;
    }

    /** Starts over, unless the digests already have these borders. */
    void divideAt(List<Long> borders) {
        if (digests == null || !digests.hasBorders(borders)) {
            digests = new RangeDigests(borders);
            cursor = Rows.HASHES;
        }
    }

    /** Reads another slice. Returns the buckets' digests after the last slice, and null until then. */
    long[] next(Table table, Buckets buckets) throws IOException {
        if (digests == null) {
            divideAt(List.of());
        }
        if (!isComplete()) {
            Slice slice = new Slice(table);
            try {
                cursor = slice.rows(cursor, END, (row, hash) -> {
                    digests.toggle(Rows.positionOf(row), ByteBuffer.wrap(hash).getLong());
                    return true;
                });
            } catch (DamagedTableException e) {
                // Toggling a row again would take it out of its digest.
                cursor = slice.reached();
                throw e;
            }
        }
        return isComplete() ? digests.of(buckets) : null;
    }

    /** Returns the next slice's reads as a task, which another thread runs to prefetch them. */
    Background.Work<?> nextReads(Table table) {
        byte[] from = cursor;
        return () -> new Slice(table).rows(from, END, (row, hash) -> true);
    }

    /**
     * Accounts for a change to a record.
     *
     * @param difference the XOR of the record's old and new hashes
     */
    void changing(String key, long difference) {
        if (isComplete() || Arrays.compareUnsigned(Rows.hash(key), cursor) < 0) {
            digests.toggle(KeyHash.hash(key), difference);
        }
    }
}

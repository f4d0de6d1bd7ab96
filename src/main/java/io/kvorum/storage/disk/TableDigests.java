package io.kvorum.storage.disk;

import io.kvorum.port.Background;
import io.kvorum.port.Table;
import io.kvorum.ring.Sections;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The anti-entropy digests of the ring's sections. They are computed slice by slice from the hash rows, and then kept
 * up to date. Used on the store's thread.
 */
final class TableDigests {
    private static final byte[] END = Rows.section(Sections.COUNT);

    private final long[] digests = new long[Sections.COUNT];
    /** The digests include the rows before the cursor. Null once they include all rows. */
    private byte[] cursor = Rows.HASHES;

    boolean isComplete() {
        return cursor == null;
    }

    /** Reads another slice. Returns the digests after the last slice, and null until then. */
    long[] next(Table table) throws IOException {
        if (!isComplete()) {
            cursor = new Slice(table).rows(cursor, END, (row, hash) -> {
                digests[Sections.at(Rows.positionOf(row))] ^=
                        ByteBuffer.wrap(hash).getLong();
                return true;
            });
        }
        return isComplete() ? digests.clone() : null;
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
            digests[Sections.of(key)] ^= difference;
        }
    }
}

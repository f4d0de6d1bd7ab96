package io.kvorum.storage.disk;

import io.kvorum.port.Background;
import io.kvorum.port.Table;
import io.kvorum.ring.Sections;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The digests of the ring's sections: read slice by slice from the hash rows, then kept up to date. Used on the store's thread. */
final class TableDigests {
    private static final byte[] END = Rows.section(Sections.COUNT);

    private final long[] digests = new long[Sections.COUNT];
    /** The rows before this one are reckoned in; null when all are. */
    private byte[] cursor = Rows.HASHES;

    boolean isComplete() {
        return cursor == null;
    }

    /** Reads another slice; yields the digests after the last one, and null before. */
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

    /** The reads of the next slice, for another thread. */
    Background.Work<?> nextReads(Table table) {
        byte[] from = cursor;
        return () -> new Slice(table).rows(from, END, (row, hash) -> true);
    }

    /** @param difference the XOR of the record's hashes before and after */
    void changing(String key, long difference) {
        if (isComplete() || Arrays.compareUnsigned(Rows.hash(key), cursor) < 0) {
            digests[Sections.of(key)] ^= difference;
        }
    }
}

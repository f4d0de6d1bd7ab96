package io.kvorum.storage.disk;

import io.kvorum.port.Table;
import java.io.IOException;

/** Reads every row of a table, slice by slice, to find damage that no request has met. */
public final class Scrub {
    /** A record's own row, and those of its indexes. */
    private static final int ROWS_PER_RECORD = 3;

    private Scrub() {}

    /**
     * Verifies one slice. On any thread.
     *
     * @param cursor null begins a pass
     * @return where to go on; null at the end of the pass
     */
    public static byte[] verify(Table table, byte[] cursor) throws IOException {
        return new Slice(table).rows(cursor == null ? Rows.FIRST : cursor, Rows.end(Rows.FIRST), (row, value) -> {
            if (Rows.isRecord(row)) {
                Rows.decode(Rows.keyOf(row), value);
            }
            return true;
        });
    }

    /** Verifies the slice at the saved cursor, so that a pass outlasts restarts; yields the row that saves the next one. */
    public static Table.Row verifyNext(Table table) throws IOException {
        return new Table.Row(Rows.SCRUB, verify(table, table.get(Rows.SCRUB)));
    }

    /** About how many slices a pass has. */
    public static long slices(DiskStore store) {
        return 1 + store.bytes() / Slice.MAX_BYTES + (long) store.size() * ROWS_PER_RECORD / Slice.MAX_ROWS;
    }
}

package io.kvorum.storage.disk;

import io.kvorum.port.Table;
import java.io.IOException;

/**
 * A background check that reads every row of a table, slice by slice, to find corruption that no request has hit yet.
 */
public final class Scrub {
    /** The record's own row plus its index rows. */
    private static final int ROWS_PER_RECORD = 3;

    private Scrub() {}

    /**
     * Verifies one slice. Callable from any thread.
     *
     * @param cursor null to start a pass
     * @return the next cursor, or null at the end of the pass
     */
    public static byte[] verify(Table table, byte[] cursor) throws IOException {
        return new Slice(table).rows(cursor == null ? Rows.FIRST : cursor, Rows.end(Rows.FIRST), (row, value) -> {
            if (Rows.isRecord(row)) {
                Rows.decode(Rows.keyOf(row), value);
            }
            return true;
        });
    }

    /**
     * Verifies the slice at the saved cursor, and returns the row that saves the next cursor. A pass thus survives
     * restarts.
     */
    public static Table.Row verifyNext(Table table) throws IOException {
        return new Table.Row(Rows.SCRUB, verify(table, table.get(Rows.SCRUB)));
    }

    /** Estimates the number of slices in a pass. */
    public static long slices(DiskStore store) {
        return 1 + store.bytes() / Slice.MAX_BYTES + (long) store.size() * ROWS_PER_RECORD / Slice.MAX_ROWS;
    }
}

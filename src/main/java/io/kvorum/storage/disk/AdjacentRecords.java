package io.kvorum.storage.disk;

import io.kvorum.port.Table;
import io.kvorum.version.Record;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the records of sorted keys in one scan, which costs a fraction of a lookup for each. If too many other rows lie between them,
 * as after many deletes, the remaining keys are looked up. Usable on any thread.
 */
final class AdjacentRecords implements Table.RowVisitor {
    /** Passing this many rows costs more than a lookup. */
    private static final int ROWS_PER_KEY = 16;

    private final List<String> keys;
    private final List<byte[]> rows;
    private final long maxBytes;
    private final List<Record> found = new ArrayList<>();
    private long bytes;
    private long rowsLeft;
    /** The index of the first key that the scan has not passed. */
    private int next;

    /** @param maxBytes the limit on the total length of the records. The first record is read regardless */
    AdjacentRecords(List<String> keys, long maxBytes) {
        this.keys = keys;
        this.rows = keys.stream().map(Rows::record).toList();
        this.maxBytes = maxBytes;
        this.rowsLeft = (long) ROWS_PER_KEY * keys.size();
    }

    List<Record> read(Table table) throws IOException {
        if (wantsMore() && table.scan(rows.get(0), Table.after(rows.get(rows.size() - 1)), this) != null) {
            while (wantsMore()) {
                take(table.get(rows.get(next)));
            }
        }
        return found;
    }

    @Override
    public boolean visit(byte[] row, byte[] line) throws IOException {
        while (Arrays.compareUnsigned(rows.get(next), row) < 0) {
            next++;
        }
        if (Arrays.equals(rows.get(next), row)) {
            take(line);
        }
        return wantsMore() && --rowsLeft > 0;
    }

    @Override
    public boolean skipped(byte[] row) {
        rowsLeft -= MARKERS_PER_REPORT;
        return rowsLeft > 0;
    }

    private boolean wantsMore() {
        return next < keys.size() && bytes <= maxBytes;
    }

    private void take(byte[] lineOrNull) throws IOException {
        String key = keys.get(next++);
        if (lineOrNull != null) {
            bytes += lineOrNull.length;
            if (bytes <= maxBytes || found.isEmpty()) {
                found.add(Rows.decode(key, lineOrNull));
            }
        }
    }
}

package io.kvorum.storage.disk;

import io.kvorum.json.fast.Utf8;
import io.kvorum.port.Table;
import io.kvorum.storage.table.Prefetcher;
import io.kvorum.version.Record;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Ascending keys whose record lines one scan reads. Lists, transfers, restores and deletes of a prefix come in key order,
 * and a scan serves a whole page of keys with one seek, where lookups would probe every file's filter for each key. The
 * scan gives up once the rows between the keys have cost more than lookups would. Read once, on any thread.
 */
final class KeyRun implements Table.RowVisitor {
    /** Passing this many rows costs about as much as a lookup. */
    private static final int ROWS_PER_KEY = 8;

    /** A scan copies the rows that it only passes too, so each counts as one more row for every so many bytes. */
    private static final int BYTES_PER_ROW = 2 << 10;

    private static final int FIRST_ROWS = 16;

    private final List<String> keys;
    private final long maxBytes;
    private final List<byte[]> lines = new ArrayList<>();
    private long bytes;
    private long rowsLeft = FIRST_ROWS;
    /** The row of the first key that the scan has not passed. */
    private byte[] wanted;

    /** @param maxBytes the scan ends once the lines are longer than this in all */
    KeyRun(List<String> keys, long maxBytes) {
        this.keys = keys;
        this.maxBytes = maxBytes;
    }

    /** Returns the stretches of at least {@link Prefetcher#MIN_SCANNED_KEYS} ascending keys. */
    static List<List<String>> among(List<String> keys) {
        List<List<String>> runs = new ArrayList<>();
        int from = 0;
        for (int to = 1; to <= keys.size(); to++) {
            if (to == keys.size() || Utf8.compare(keys.get(to - 1), keys.get(to)) >= 0) {
                if (to - from >= Prefetcher.MIN_SCANNED_KEYS) {
                    runs.add(keys.subList(from, to));
                }
                from = to;
            }
        }
        return runs;
    }

    /**
     * Returns the lines of the leading keys, with null for a key without a record. It leaves out the other keys if the
     * scan gives up.
     */
    List<byte[]> read(Table table) throws IOException {
        wanted = Rows.record(keys.get(0));
        if (table.scan(wanted, Table.after(Rows.record(keys.get(keys.size() - 1))), this) == null) {
            while (lines.size() < keys.size()) {
                lines.add(null);
            }
        }
        return lines;
    }

    /**
     * Returns the records of the leading keys that fit in {@code maxBytes}, and the first record regardless. It looks up
     * the other keys if the scan gives up.
     */
    List<Record> records(Table table) throws IOException {
        if (!keys.isEmpty()) {
            read(table);
        }
        while (lines.size() < keys.size() && bytes <= maxBytes) {
            take(table.get(wanted));
        }
        List<Record> records = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            boolean fits = bytes <= maxBytes || i < lines.size() - 1;
            if (lines.get(i) != null && (fits || records.isEmpty())) {
                records.add(Rows.decode(keys.get(i), lines.get(i)));
            }
        }
        return records;
    }

    @Override
    public boolean visit(byte[] row, byte[] line) {
        while (Arrays.compareUnsigned(wanted, row) < 0) {
            take(null);
        }
        if (Arrays.equals(wanted, row)) {
            take(line);
        } else {
            rowsLeft -= line.length / BYTES_PER_ROW;
        }
        return --rowsLeft > 0 && bytes <= maxBytes;
    }

    @Override
    public boolean skipped(byte[] row) {
        while (Arrays.compareUnsigned(wanted, row) < 0) {
            take(null);
        }
        rowsLeft -= MARKERS_PER_REPORT;
        return rowsLeft > 0;
    }

    private void take(byte[] lineOrNull) {
        lines.add(lineOrNull);
        bytes += lineOrNull == null ? 0 : lineOrNull.length;
        rowsLeft += ROWS_PER_KEY;
        if (lines.size() < keys.size()) {
            wanted = Rows.record(keys.get(lines.size()));
        }
    }

    @Override
    public boolean fillsCache() {
        return false;
    }
}

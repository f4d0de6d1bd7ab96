package io.kvorum.storage.disk;

import io.kvorum.port.Background;
import io.kvorum.port.Table;
import io.kvorum.storage.table.PrefixCounter;
import io.kvorum.version.Record;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The {@link PrefixCounter}s of a {@link DiskStore}. Each counter scans the records of its prefix once, and tracks
 * changes to the records that it has already counted. The counters are saved in the same batch as the records, so a
 * restart needs no scan. Used on the store's thread.
 *
 * <p>Their row starts with a copy of the {@link Summary}. A release without quotas updates the summary but not this
 * row, so a copy that differs shows that the counters are stale.
 */
final class TableCounters {
    private List<Scan> scans = List.of();
    private boolean isRowStored;

    private static final class Scan {
        private final String prefix;
        private final byte[] firstRow;
        private final PrefixCounter counter = new PrefixCounter();
        /** The rows before the cursor have been counted. Empty once the scan is complete. */
        private byte[] cursor;

        Scan(String prefix) {
            this.prefix = prefix;
            this.firstRow = Rows.record(prefix);
            this.cursor = firstRow;
        }

        void moveTo(byte[] next) {
            cursor = next;
            if (next.length == 0) {
                counter.complete();
            }
        }
    }

    void read(Table table) throws IOException {
        byte[] row = table.get(Rows.COUNTERS);
        isRowStored = row != null;
        ByteBuffer in = isRowStored ? ByteBuffer.wrap(row) : null;
        if (in != null && Arrays.equals(readBytes(in), table.get(Rows.SUMMARY))) {
            scans = new ArrayList<>();
            while (in.hasRemaining()) {
                Scan scan = new Scan(Rows.keyOf(readBytes(in)));
                scan.moveTo(readBytes(in));
                scan.counter.add(in.getLong());
                scans.add(scan);
            }
        }
    }

    private static byte[] readBytes(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }

    /** Adds the counters' row to a batch that writes this summary. The caller must apply the batch. */
    void addRow(byte[] summary, List<Table.Row> batch) {
        if (!scans.isEmpty() || isRowStored) {
            isRowStored = !scans.isEmpty();
            batch.add(new Table.Row(Rows.COUNTERS, isRowStored ? encode(summary) : null));
        }
    }

    private byte[] encode(byte[] summary) {
        int length = Integer.BYTES + summary.length;
        for (Scan scan : scans) {
            length += 2 * Integer.BYTES + scan.firstRow.length + scan.cursor.length + Long.BYTES;
        }
        ByteBuffer out = ByteBuffer.allocate(length).putInt(summary.length).put(summary);
        for (Scan scan : scans) {
            out.putInt(scan.firstRow.length).put(scan.firstRow);
            out.putInt(scan.cursor.length).put(scan.cursor).putLong(scan.counter.bytes());
        }
        return out.array();
    }

    /** See {@link io.kvorum.storage.table.Store#countPrefixes}. */
    List<PrefixCounter> set(List<String> prefixes) {
        Map<String, Scan> known = scans.stream().collect(Collectors.toMap(scan -> scan.prefix, scan -> scan));
        scans = prefixes.stream()
                .map(prefix -> known.computeIfAbsent(prefix, Scan::new))
                .toList();
        return scans.stream().map(scan -> scan.counter).toList();
    }

    /** Accounts for a change to a record. Null means no record. */
    void changing(String key, Record before, Record after) {
        for (int i = 0; i < scans.size(); i++) {
            Scan scan = scans.get(i);
            if (key.startsWith(scan.prefix)
                    && (scan.counter.isComplete() || Arrays.compareUnsigned(Rows.record(key), scan.cursor) < 0)) {
                scan.counter.add(length(after) - length(before));
            }
        }
    }

    private static long length(Record recordOrNull) {
        return recordOrNull == null ? 0 : recordOrNull.line().length;
    }

    private Optional<Scan> nextScan() {
        return scans.stream().filter(scan -> !scan.counter.isComplete()).findFirst();
    }

    /** See {@link io.kvorum.storage.table.Store#countSlice}. */
    boolean countSlice(Table table) throws IOException {
        Scan scan = nextScan().orElse(null);
        if (scan != null) {
            long[] bytes = {0};
            byte[] next = new Slice(table).rows(scan.cursor, Rows.end(scan.firstRow), (row, line) -> {
                bytes[0] += line.length;
                return true;
            });
            scan.counter.add(bytes[0]);
            scan.moveTo(next == null ? Rows.NOTHING : next);
        }
        return nextScan().isPresent();
    }

    /** Returns the next slice's reads as a task, which another thread runs to prefetch them. */
    Background.Work<?> nextReads(Table table) {
        Scan scan = nextScan().orElse(null);
        if (scan == null) {
            return () -> null;
        }
        byte[] from = scan.cursor;
        return () -> new Slice(table).rows(from, Rows.end(scan.firstRow), (row, line) -> true);
    }
}

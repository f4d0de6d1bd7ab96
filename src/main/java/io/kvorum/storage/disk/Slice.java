package io.kvorum.storage.disk;

import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Table;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.KeysAfter;
import io.kvorum.ring.RangeKeys;
import io.kvorum.storage.table.Expired;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Walk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * One bounded piece of a table scan. It only reads, so a reader thread can run the same slice first to warm the cache
 * for the store's thread.
 */
final class Slice {
    static final int MAX_ROWS = Walk.SLICE_LOOKED_AT;
    static final int MAX_BYTES = 1 << 20;
    /** The cost of a seek, in rows. A seek may read a disk block, which holds about this many rows. */
    private static final int ROWS_PER_SEEK = 16;

    private final Table table;
    private final boolean fillsCache;
    private int rows;
    private long bytes;
    /** Where the latest scan began. */
    private byte[] firstRow;
    /** The last row or deletion marker that the latest scan has passed; null if there is none. */
    private byte[] lastRow;

    /** A visitor of record lines. */
    interface Lines {
        /** Ignores all lines, for a prefetch. */
        Lines IGNORED = (key, line) -> true;

        /** Returns whether the scan should continue. */
        boolean visit(String key, byte[] line) throws IOException;

        /** Called for a wanted record that is damaged. The scan continues unless this throws. */
        default void unreadable(String key, DamagedTableException damage) throws DamagedTableException {
            throw damage;
        }

        /** Returns a visitor that leaves damaged records out, and reports each with its key. */
        default Lines skipping(BiConsumer<String, DamagedTableException> skipped) {
            Lines readable = this;
            return new Lines() {
                @Override
                public boolean visit(String key, byte[] line) throws IOException {
                    try {
                        return readable.visit(key, line);
                    } catch (DamagedTableException e) {
                        unreadable(key, e);
                        return true;
                    }
                }

                @Override
                public void unreadable(String key, DamagedTableException damage) {
                    skipped.accept(key, damage);
                }
            };
        }
    }

    Slice(Table table) {
        this(table, true);
    }

    private Slice(Table table, boolean fillsCache) {
        this.table = table;
        this.fillsCache = fillsCache;
    }

    /** Returns a slice whose rows are not read again. */
    static Slice uncached(Table table) {
        return new Slice(table, false);
    }

    /** Whether {@link #selected} scans the record rows, and no index. */
    static boolean isInKeyOrder(Selection selection) {
        return !selection.reservedOnly() && selection.deletedBefore() == 0 && !(selection.keys() instanceof RangeKeys);
    }

    boolean hasRoom() {
        return rows < MAX_ROWS && bytes < MAX_BYTES;
    }

    /** The cursor from which a failed scan continues without visiting a row twice. */
    byte[] reached() {
        return lastRow == null ? firstRow : Table.after(lastRow);
    }

    /** Like {@link Table#scan}, but also stops when the slice is full. */
    byte[] rows(byte[] from, byte[] to, Table.RowVisitor visitor) throws IOException {
        rows += ROWS_PER_SEEK;
        firstRow = from;
        lastRow = null;
        return table.scan(from, to, new Table.RowVisitor() {
            @Override
            public boolean visit(byte[] row, byte[] value) throws IOException {
                rows++;
                bytes += row.length + value.length;
                boolean wantsMore = visitor.visit(row, value);
                lastRow = row;
                return wantsMore && hasRoom();
            }

            @Override
            public boolean skipped(byte[] row) {
                rows += MARKERS_PER_REPORT;
                lastRow = row;
                return hasRoom();
            }

            @Override
            public boolean fillsCache() {
                return fillsCache;
            }
        });
    }

    /** Visits the wanted records in a range of record rows, or the records to which a range of index rows refers. */
    byte[] records(byte[] from, byte[] to, Predicate<String> wanted, Lines lines) throws IOException {
        return rows(from, to, showing(wanted, lines));
    }

    private Table.RowVisitor showing(Predicate<String> wanted, Lines lines) {
        return (row, value) -> {
            String key = Rows.keyOf(row);
            try {
                return !wanted.test(key) || lines.visit(key, Rows.isRecord(row) ? value : lookUp(row, key));
            } catch (DamagedTableException e) {
                rows += ROWS_PER_SEEK;
                lines.unreadable(key, e);
                return true;
            }
        };
    }

    /**
     * Reads the record to which an index row refers. During a prefetch the record may just have been removed. The
     * exception then ends the prefetch early, which is harmless.
     */
    byte[] lookUp(byte[] indexRow, String key) throws IOException {
        byte[] line = table.get(Rows.record(key));
        if (line == null) {
            throw new DamagedTableException("an index refers to a missing record", null);
        }
        // Live rows are in the same order as record rows, so their lookups share blocks.
        rows += indexRow[0] == Rows.LIVE[0] ? 0 : ROWS_PER_SEEK;
        bytes += line.length;
        return line;
    }

    /**
     * Visits the candidates for a selection, using the best index. Takes null to start, and returns the next cursor, or
     * null at the end.
     */
    byte[] selected(Selection selection, byte[] cursor, Lines lines) throws IOException {
        byte[] from = Rows.RECORDS;
        byte[] to = Rows.end(Rows.RECORDS);
        if (selection.reservedOnly()) {
            from = Rows.RESERVED;
            to = Rows.end(Rows.RESERVED);
        } else if (selection.deletedBefore() != 0) {
            from = Rows.time(Rows.kind(Expired.TOMBSTONES), Long.MIN_VALUE);
            to = Rows.time(Rows.kind(Expired.TOMBSTONES), selection.deletedBefore());
        } else if (selection.keys() instanceof RangeKeys keys) {
            return inRanges(keys.ranges(), cursor, showing(keys.filter(), lines));
        } else if (selection.keys() instanceof KeysAfter keys) {
            from = Rows.record(keys.key());
        }
        return records(cursor == null ? from : cursor, to, selection.keys(), lines);
    }

    /** Visits the hash rows in these ranges. The cursor works as in {@link #selected}. */
    byte[] hashes(KeyRanges ranges, byte[] cursor, Walk.Hashes hashes) throws IOException {
        return inRanges(ranges, cursor, (row, hash) -> {
            hashes.visit(Rows.positionOf(row), ByteBuffer.wrap(hash).getLong());
            return true;
        });
    }

    private byte[] inRanges(KeyRanges ranges, byte[] cursor, Table.RowVisitor visitor) throws IOException {
        long position = cursor == null ? -1 : Rows.positionOf(cursor);
        for (int range = ranges.rangeFrom(position); range < ranges.count(); range++) {
            byte[] from = ranges.start(range) <= position ? cursor : Rows.position(ranges.start(range));
            byte[] stopped = hasRoom() ? rows(from, Rows.position(ranges.end(range)), visitor) : from;
            if (stopped != null) {
                return stopped;
            }
        }
        return null;
    }

    /** See {@link io.kvorum.storage.table.Store#expired}. */
    String expired(Expired kind, String cursor, long untilMillis, Predicate<String> wanted, Lines lines)
            throws IOException {
        byte[] from = cursor == null
                ? Rows.time(Rows.kind(kind), Long.MIN_VALUE)
                : HexFormat.of().parseHex(cursor);
        byte[] next = records(from, Rows.end(Rows.time(Rows.kind(kind), untilMillis)), wanted, lines);
        return next == null ? null : HexFormat.of().formatHex(next);
    }
}

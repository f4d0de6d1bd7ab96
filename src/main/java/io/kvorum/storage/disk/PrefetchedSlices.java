package io.kvorum.storage.disk;

import io.kvorum.port.Background;
import io.kvorum.port.Table;
import io.kvorum.storage.table.Selection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The slices of scans in key order that readers fetch for the store, which then need not read them again. A slice is
 * used only if no record in it has changed since its read began, and is kept only during the prefetch's callback. Used
 * on the store's thread.
 */
final class PrefetchedSlices {
    private final Table table;
    private final Background readers;
    private final List<Read> reads = new ArrayList<>();

    private static final class Read {
        private final Selection selection;
        /** Null for the first slice. */
        private final byte[] cursor;

        private final List<String> keys = new ArrayList<>();
        private final List<byte[]> lines = new ArrayList<>();
        /** The cursor after the slice; null for the last slice. */
        private byte[] next;

        private boolean isDone;
        /** The lowest row from the cursor on that has changed since the read began, or null. */
        private byte[] firstChanged;

        Read(Selection selection, byte[] cursor) {
            this.selection = selection;
            this.cursor = cursor;
        }

        byte[] from(Table table) throws IOException {
            return Slice.uncached(table).selected(selection, cursor, (key, line) -> keys.add(key) && lines.add(line));
        }

        void changed(String key) {
            byte[] row = Rows.record(key);
            if ((cursor == null || Arrays.compareUnsigned(row, cursor) >= 0)
                    && (firstChanged == null || Arrays.compareUnsigned(row, firstChanged) < 0)) {
                firstChanged = row;
            }
        }

        boolean isCurrent() {
            return firstChanged == null || (next != null && Arrays.compareUnsigned(firstChanged, next) >= 0);
        }

        byte[] show(Slice.Lines visitor) throws IOException {
            for (int i = 0; i < keys.size(); i++) {
                if (!visitor.visit(keys.get(i), lines.get(i))) {
                    return Table.after(Rows.record(keys.get(i)));
                }
            }
            return next;
        }
    }

    PrefetchedSlices(Table table, Background readers) {
        this.table = table;
        this.readers = readers;
    }

    /** Prefetches for {@link #selected}. The selection must be {@linkplain Slice#isInKeyOrder in key order}. */
    void prefetch(Selection selection, byte[] cursor, Runnable then) {
        Read read = new Read(selection, cursor);
        reads.add(read);
        readers.run(
                () -> read.from(table),
                next -> {
                    read.next = next;
                    read.isDone = true;
                    end(read, then);
                },
                leftToTheStore -> end(read, then));
    }

    private void end(Read read, Runnable then) {
        try {
            then.run();
        } finally {
            reads.remove(read);
        }
    }

    /** Notes that the key's record is about to change. */
    void changing(String key) {
        for (Read read : reads) {
            read.changed(key);
        }
    }

    /** Calls {@link Slice#selected}, unless a reader has just done so. */
    byte[] selected(Slice slice, Selection selection, byte[] cursor, Slice.Lines lines) throws IOException {
        for (Read read : reads) {
            if (read.isDone
                    && read.selection.equals(selection)
                    && Arrays.equals(read.cursor, cursor)
                    && read.isCurrent()) {
                return read.show(lines);
            }
        }
        return slice.selected(selection, cursor, lines);
    }
}

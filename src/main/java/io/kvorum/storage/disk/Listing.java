package io.kvorum.storage.disk;

import io.kvorum.port.Table;
import io.kvorum.request.Directory;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.version.Record;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;

/**
 * Reads one page for {@link io.kvorum.storage.table.Store#list}. The page is cut short if its {@link Slice} fills up.
 * Usable on any thread.
 */
final class Listing {
    private final Directory directory;
    private final int maxKeys;
    private final long maxBytes;
    private final long nowMillis;
    private final ToLongFunction<Record> hashOfDots;
    private final List<ListedKey> found = new ArrayList<>();
    private long keyBytes;
    private boolean isFull;
    /** The last key that was examined. */
    private String upTo;
    /** The end of the subdirectory from which a key was just listed, or null. */
    private byte[] skipTo;

    /**
     * Creates the reader of one page.
     *
     * @param hashOfDots needed for keys whose live row is in the first {@link IndexFormat}, which lacks the hash
     */
    Listing(Directory directoryOrNull, int maxKeys, long maxBytes, long nowMillis, ToLongFunction<Record> hashOfDots) {
        this.hashOfDots = hashOfDots;
        this.directory = directoryOrNull;
        this.maxKeys = maxKeys;
        this.maxBytes = maxBytes;
        this.nowMillis = nowMillis;
    }

    ListedPage read(Table table, String prefix, String afterOrNull) throws IOException {
        byte[] from = Rows.live(prefix);
        byte[] to = Rows.end(from);
        if (afterOrNull != null) {
            byte[] behind =
                    Objects.requireNonNullElse(endOfSubdirectory(afterOrNull), Table.after(Rows.live(afterOrNull)));
            from = Arrays.compareUnsigned(behind, from) > 0 ? behind : from;
        }
        Slice slice = new Slice(table);
        while (from != null && !isFull && slice.hasRoom()) {
            skipTo = null;
            byte[] next = slice.rows(from, to, (row, value) -> visit(slice, row, value));
            if (next != null && !isFull) {
                // The slice may have ended among deletion markers, far past the last record.
                upTo = Rows.keyOf(Arrays.copyOf(next, next.length - 1));
            }
            from = skipTo != null ? skipTo : next;
        }
        return new ListedPage(found, from == null ? null : upTo);
    }

    private byte[] endOfSubdirectory(String key) {
        String subdirectory = directory == null ? null : directory.subdirectoryOf(key);
        return subdirectory == null ? null : Rows.end(Rows.live(subdirectory));
    }

    private boolean visit(Slice slice, byte[] row, byte[] value) throws IOException {
        String key = Rows.keyOf(row);
        int keyLength = row.length - Rows.LIVE.length;
        isFull = found.size() == maxKeys || (!found.isEmpty() && keyBytes + keyLength > maxBytes);
        if (isFull) {
            return false;
        }
        upTo = key;
        ListedKey listed = LiveRow.decode(key, value.length > 0 ? value : fromRecord(slice, row, key), nowMillis);
        if (!listed.values().isEmpty()) {
            found.add(listed);
            keyBytes += keyLength;
            skipTo = endOfSubdirectory(upTo);
        }
        return skipTo == null;
    }

    private byte[] fromRecord(Slice slice, byte[] row, String key) throws IOException {
        Record record = Rows.decode(key, slice.lookUp(row, key));
        return LiveRow.encode(record.versioned(), hashOfDots.applyAsLong(record));
    }
}

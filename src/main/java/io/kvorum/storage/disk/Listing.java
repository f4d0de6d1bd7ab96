package io.kvorum.storage.disk;

import io.kvorum.port.Table;
import io.kvorum.request.Directory;
import io.kvorum.request.ListedValue;
import io.kvorum.storage.table.KeyPage;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;

/** Reads one page of {@link io.kvorum.storage.table.Store#list}. The page is short when its {@link Slice} is full. On any thread. */
final class Listing {
    private final Directory directory;
    private final int maxKeys;
    private final long maxBytes;
    private final long nowMillis;
    private final List<Record> found = new ArrayList<>();
    private long keyBytes;
    private boolean isFull;
    /** The last key that was looked at; null in the end if no more follow. */
    private String upTo;
    /** The end of a subdirectory that has just shown a key; else null. */
    private byte[] skipTo;

    Listing(Directory directoryOrNull, int maxKeys, long maxBytes, long nowMillis) {
        this.directory = directoryOrNull;
        this.maxKeys = maxKeys;
        this.maxBytes = maxBytes;
        this.nowMillis = nowMillis;
    }

    Listing read(Table table, String prefix, String afterOrNull) throws IOException {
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
            byte[] next = slice.records(from, to, key -> true, this::visit);
            if (next != null && !isFull) {
                // The slice may have ended among deletion markers, far behind the last record.
                upTo = Rows.keyOf(Arrays.copyOf(next, next.length - 1));
            }
            from = skipTo != null ? skipTo : next;
        }
        upTo = from == null ? null : upTo;
        return this;
    }

    private byte[] endOfSubdirectory(String key) {
        String subdirectory = directory == null ? null : directory.subdirectoryOf(key);
        return subdirectory == null ? null : Rows.end(Rows.live(subdirectory));
    }

    private boolean visit(String key, byte[] line) throws IOException {
        int keyLength = key.getBytes(StandardCharsets.UTF_8).length;
        isFull = found.size() == maxKeys || (!found.isEmpty() && keyBytes + keyLength > maxBytes);
        if (isFull) {
            return false;
        }
        upTo = key;
        Record record = Rows.decode(upTo, line);
        if (!shown(record).isEmpty()) {
            found.add(record);
            keyBytes += keyLength;
            skipTo = endOfSubdirectory(upTo);
        }
        return skipTo == null;
    }

    private List<Sibling> shown(Record record) {
        return record.versioned().shownAt(nowMillis).values();
    }

    KeyPage page(ToLongFunction<Record> hashOfDots) {
        List<ListedKey> keys = new ArrayList<>(found.size());
        for (Record record : found) {
            keys.add(new ListedKey(
                    record.key(),
                    hashOfDots.applyAsLong(record),
                    shown(record).stream().map(Listing::listed).toList()));
        }
        return new KeyPage(keys, upTo);
    }

    private static ListedValue listed(Sibling sibling) {
        return new ListedValue(
                sibling.timestamp(),
                sibling.value().bytes().length,
                sibling.value().contentType(),
                sibling.expiresMillis());
    }
}

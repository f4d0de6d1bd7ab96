package io.kvorum.storage.disk;

import io.kvorum.version.Record;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The lines of the records that were used last. Even from its own cache, RocksDB takes nearly half as long for a read as the rest of
 * a GET takes, and a write needs the former record three times. Every change of a record passes through here. Used on the store's thread.
 */
final class RecordCache {
    /** The objects of an entry, without their texts. */
    private static final int ENTRY_BYTES = 104;

    private static final byte[] NO_RECORD = {};

    private final long maxBytes;
    /** In the order of use. */
    private final Map<String, byte[]> lines = new LinkedHashMap<>(16, 0.75f, true);
    /** The latest read of each key that another thread is making, unless the key has changed since it began. */
    private final Map<String, Object> reads = new HashMap<>();

    private long bytes;

    RecordCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Whether {@link #get} knows the answer. Counts as a use. */
    boolean contains(String key) {
        return lines.get(key) != null;
    }

    /** Of a key that it {@link #contains}; null if that has no record. */
    byte[] get(String key) {
        byte[] line = lines.get(key);
        return line == NO_RECORD ? null : line;
    }

    /** Takes the present state of a key. */
    void put(String key, byte[] lineOrNull) {
        reads.remove(key);
        byte[] line = lineOrNull == null ? NO_RECORD : lineOrNull;
        // Large records are left to the table's own cache.
        boolean fits = line.length <= Record.SMALL_BYTES;
        byte[] former = fits ? lines.put(key, line) : lines.remove(key);
        bytes += (fits ? weight(key, line) : 0) - (former == null ? 0 : weight(key, former));
        while (bytes > maxBytes) {
            String eldest = lines.keySet().iterator().next();
            bytes -= weight(eldest, lines.remove(eldest));
        }
    }

    /** @param read stands for a read that another thread is about to make, by its identity */
    void beginRead(String key, Object read) {
        reads.put(key, read);
    }

    /** Says whether the result of that read is still the present state of the key. */
    boolean endRead(String key, Object read) {
        return reads.remove(key, read);
    }

    private static long weight(String key, byte[] line) {
        return ENTRY_BYTES + 2L * key.length() + line.length;
    }
}

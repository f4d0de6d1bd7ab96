package io.kvorum.storage.disk;

import io.kvorum.version.Record;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The records that were used last, decoded. A write needs the former record three times: to prefetch, to mint and to change the index
 * rows. With this cache it reads the table once. Every change of a record passes through here. Used on the store's thread.
 */
final class RecordCache {
    /** The objects of an entry and of a decoded record, without their texts. */
    private static final int ENTRY_BYTES = 400;
    /** A record that would take more than this part of the cache is left to the table's own. */
    private static final int LARGEST_PART = 4;

    private final long maxBytes;
    /** In the order of use. A null value says that the key has no record. */
    private final Map<String, Record> records = new LinkedHashMap<>(16, 0.75f, true);
    /** The latest read of each key that another thread is making, unless the key has changed since it began. */
    private final Map<String, Object> reads = new HashMap<>();

    private long bytes;

    RecordCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Whether {@link #get} knows the answer. */
    boolean contains(String key) {
        return records.get(key) != null || records.containsKey(key);
    }

    Record get(String key) {
        return records.get(key);
    }

    /** Takes the present state of a key. */
    void put(String key, Record recordOrNull) {
        reads.remove(key);
        if (records.containsKey(key)) {
            bytes -= weight(key, records.remove(key));
        }
        if (weight(key, recordOrNull) > maxBytes / LARGEST_PART) {
            return;
        }
        records.put(key, recordOrNull);
        bytes += weight(key, recordOrNull);
        for (Iterator<Map.Entry<String, Record>> eldest = records.entrySet().iterator(); bytes > maxBytes; ) {
            Map.Entry<String, Record> entry = eldest.next();
            bytes -= weight(entry.getKey(), entry.getValue());
            eldest.remove();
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

    /** What a reader may bring back at once. Callable from any thread. */
    long maxBytesOfRead() {
        return maxBytes / LARGEST_PART;
    }

    private static long weight(String key, Record recordOrNull) {
        return weight(key, recordOrNull == null ? null : recordOrNull.line());
    }

    /** A value lies in the line, and once more in its sibling. */
    static long weight(String key, byte[] lineOrNull) {
        return ENTRY_BYTES + 2L * (key.length() + (lineOrNull == null ? 0 : lineOrNull.length));
    }
}

package io.kvorum.storage.disk;

import io.kvorum.version.Record;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An LRU cache of record lines in front of the table. Even from its own cache, a RocksDB read takes nearly half as long
 * as the rest of a GET, and a write needs the old record three times. Every change to a record passes through this
 * cache. Used on the store's thread.
 */
final class RecordCache {
    /** The object overhead of an entry, without its key and line. */
    private static final int ENTRY_BYTES = 104;

    private static final byte[] NO_RECORD = {};

    private final long maxBytes;
    /** In access order. */
    private final Map<String, byte[]> lines = new LinkedHashMap<>(16, 0.75f, true);
    /**
     * For each key, the latest read in progress on another thread. A change to the key removes the entry, which
     * invalidates the read.
     */
    private final Map<String, Object> reads = new HashMap<>();

    private long bytes;

    RecordCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Whether the key's line, or its absence, is cached. Counts as an access. */
    boolean contains(String key) {
        return lines.get(key) != null;
    }

    /** Returns the line of a key that the cache {@link #contains}, or null if the key has no record. */
    byte[] get(String key) {
        byte[] line = lines.get(key);
        return line == NO_RECORD ? null : line;
    }

    /** Caches the current state of a key. */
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

    /** Notes that a key has changed, without giving it the place of a key that is in use. */
    void forget(String key) {
        reads.remove(key);
        byte[] former = lines.remove(key);
        bytes -= former == null ? 0 : weight(key, former);
    }

    /**
     * Registers a read that another thread is about to make.
     *
     * @param read a token that is compared by identity
     */
    void beginRead(String key, Object read) {
        reads.put(key, read);
    }

    /** Ends a registered read, and returns whether its result is still the key's current state. */
    boolean endRead(String key, Object read) {
        return reads.remove(key, read);
    }

    private static long weight(String key, byte[] line) {
        return ENTRY_BYTES + 2L * key.length() + line.length;
    }
}

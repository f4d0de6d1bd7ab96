package io.kvorum.request;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.kvorum.json.fast.Utf8;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The versions of consecutive keys that a backup already has, so that a list need not read their values. Immutable.
 *
 * <p>A version is a hash of the key, its dots, and the timestamp, length and expiry of each value. Timestamps alone would miss a changed
 * TTL, which keeps its timestamp. Dots alone would miss a value that has expired beside its siblings, and can repeat in clones of a disk.
 */
public final class KnownVersions {
    /** The most versions in one request. */
    public static final int MAX = 10_000;

    private static final Hasher64 XXH3 = Hashing.xxh3_64();

    private final Map<Long, Integer> indexes;
    private final String upTo;

    /** @param upToOrNull the last key to list, because the backup has not sent the versions of later keys */
    public KnownVersions(long[] versions, String upToOrNull) {
        this.indexes = new HashMap<>(2 * versions.length);
        for (int i = 0; i < versions.length; i++) {
            indexes.put(versions[i], i);
        }
        this.upTo = upToOrNull;
    }

    /**
     * Computes a key's version. Backups store versions, so changing the formula would force a full backup everywhere.
     *
     * @param dots the hash of the record's dots
     */
    public static long versionOf(String key, long dots, List<ListedValue> values) {
        long hash = XXH3.hashLongLongToLong(XXH3.hashCharsToLong(key), dots);
        for (ListedValue value : values) {
            hash = XXH3.hashLongLongToLong(hash, value.timestamp().packed());
            hash = XXH3.hashLongLongToLong(hash, value.expiresMillis());
            hash = XXH3.hashLongLongToLong(hash, value.bytes());
        }
        return hash;
    }

    /** The version's position in the request, or -1 if it is not known. */
    public int indexOf(long version) {
        return indexes.getOrDefault(version, -1);
    }

    public boolean contains(long version) {
        return indexOf(version) >= 0;
    }

    /** The last key to list; null to list all. */
    public String upTo() {
        return upTo;
    }

    /** Whether the key sorts after {@link #upTo}. */
    public boolean endsBefore(String key) {
        return upTo != null && Utf8.compare(key, upTo) > 0;
    }
}

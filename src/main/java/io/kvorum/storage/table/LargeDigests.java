package io.kvorum.storage.table;

import io.kvorum.version.RecordDigest;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An LRU cache of the digests of large records. Every replica needs a digest for every read, and computing one reads
 * the whole value. Used on the store's thread.
 */
final class LargeDigests {
    /** A shorter record is hashed in about the time that caching its digest would take. */
    private static final int MIN_BYTES = 8 * 1024;

    private static final int MAX = 2_048;

    private final Packer packer;
    private final Map<String, RecordDigest> known = new LinkedHashMap<>(16, 0.75f, true);

    LargeDigests(Packer packer) {
        this.packer = packer;
    }

    /** Returns the digest of {@code packed}, which must be the key's current record. */
    RecordDigest of(String key, Packed packed) {
        if (packed.length() < MIN_BYTES) {
            return packer.digest(packed);
        }
        RecordDigest digest = known.computeIfAbsent(key, absent -> packer.digest(packed));
        if (known.size() > MAX) {
            known.remove(known.keySet().iterator().next());
        }
        return digest;
    }

    /** Must be called whenever the key's record is replaced or removed. */
    void forget(String key) {
        if (!known.isEmpty()) {
            known.remove(key);
        }
    }
}

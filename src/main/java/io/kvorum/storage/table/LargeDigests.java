package io.kvorum.storage.table;

import io.kvorum.version.RecordDigest;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The digests of the large records that were read last. Every replica needs one for every read, and making it means reading the whole
 * value. Used on the store's thread.
 */
final class LargeDigests {
    /** A shorter record is hashed in about the time that keeping its digest takes. */
    private static final int MIN_BYTES = 8 * 1024;

    private static final int MAX = 2_048;

    private final Packer packer;
    private final Map<String, RecordDigest> known = new LinkedHashMap<>(16, 0.75f, true);

    LargeDigests(Packer packer) {
        this.packer = packer;
    }

    /** @param packed what the store holds of the key now */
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

    /** To be called whenever the key's record is replaced or removed. */
    void forget(String key) {
        if (!known.isEmpty()) {
            known.remove(key);
        }
    }
}

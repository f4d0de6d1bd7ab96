package io.kvorum.spring.cache;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** What one transaction has loaded for its misses in one cache. Confined to the thread of the transaction. */
final class PendingFills {
    /** @param lease empty if the cluster has granted none, so that only the transaction sees the value */
    record Miss(CacheKey key, Optional<CacheStore.Lease> lease) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Fill(Miss miss, byte[] value) {
        CacheKey key() {
            return miss.key();
        }

        long size() {
            return PendingChanges.sizeOf(Optional.of(value));
        }
    }

    /** By each key's text, because a change reaches all keys with that text. */
    private final Map<String, Fill> byText = new LinkedHashMap<>();

    private long bytes;

    /** At the limit it forgets the earlier fills, which costs only misses. */
    void add(Fill fill) {
        remove(fill.key());
        if (bytes + fill.size() > PendingChanges.MAX_BYTES) {
            clear();
        }
        byText.put(fill.key().text(), fill);
        bytes += fill.size();
    }

    void remove(CacheKey key) {
        Fill removed = byText.remove(key.text());
        bytes -= removed == null ? 0 : removed.size();
    }

    void clear() {
        byText.clear();
        bytes = 0;
    }

    Optional<Fill> of(CacheKey key) {
        return Optional.ofNullable(byText.get(key.text()))
                .filter(fill -> fill.key().equals(key));
    }

    Collection<Fill> all() {
        return byText.values();
    }
}

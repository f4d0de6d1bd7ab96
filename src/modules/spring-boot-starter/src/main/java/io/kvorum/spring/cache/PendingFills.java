package io.kvorum.spring.cache;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The misses of one transaction in one cache, and what it has loaded for them. Confined to the thread of the transaction. */
final class PendingFills {
    /**
     * @param lease empty if the cluster has granted none, so that only the transaction sees the value
     * @param value empty until the first put after the miss
     */
    record Fill(CacheKey key, Optional<CacheStore.Lease> lease, Optional<byte[]> value) {
        long size() {
            return PendingChanges.sizeOf(value);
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

    /** The miss of this very key that no put has followed yet. */
    Optional<Fill> awaitingValue(CacheKey key) {
        return of(key).filter(fill -> fill.value().isEmpty());
    }

    Collection<Fill> all() {
        return byText.values();
    }
}

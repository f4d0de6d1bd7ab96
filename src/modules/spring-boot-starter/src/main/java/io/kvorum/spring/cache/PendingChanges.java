package io.kvorum.spring.cache;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** What one transaction has changed in one cache. Confined to the thread of the transaction. */
final class PendingChanges {
    /** Beyond this, the transaction clears the cache instead of remembering each key. */
    static final long MAX_BYTES = 32L << 20;

    /** The estimated heap size of a change, apart from its value. */
    private static final long CHANGE_BYTES = 400;

    /**
     * @param value empty for an eviction
     * @param isStored whether the cluster has the value already
     */
    record Change(CacheKey key, Optional<byte[]> value, boolean isStored) {
        long size() {
            return sizeOf(value);
        }
    }

    /** Only of keys that the transaction has not changed since. */
    final PendingFills fills = new PendingFills();

    /** The last change of each key's text, because an eviction reaches all keys with that text. */
    private final Map<String, Change> byText = new LinkedHashMap<>();

    /** Whether the whole cache was cleared before the other changes. */
    private boolean cleared;

    private long bytes;

    static long sizeOf(Optional<byte[]> value) {
        return CHANGE_BYTES + value.map(bytes -> bytes.length).orElse(0);
    }

    void add(Change change) {
        fills.remove(change.key());
        Change replaced = byText.put(change.key().text(), change);
        bytes += change.size() - (replaced == null ? 0 : replaced.size());
    }

    void clear() {
        fills.clear();
        byText.clear();
        bytes = 0;
        cleared = true;
    }

    /** Drops the fills, and turns each put into an eviction. */
    void forgetValues() {
        fills.clear();
        forgetValues(put -> true);
    }

    /** Turns these puts into evictions. */
    void forgetValues(Predicate<Change> puts) {
        byText.replaceAll((text, change) -> change.value().isPresent() && puts.test(change)
                ? new Change(change.key(), Optional.empty(), change.isStored())
                : change);
        bytes = byText.values().stream().mapToLong(Change::size).sum();
    }

    /** Keeps only the changes that a rollback must undo. */
    void retainStored() {
        byText.values().removeIf(change -> !change.isStored());
        cleared = false;
    }

    /** Whether the cluster's entry for the key may be older than what the transaction sees. */
    boolean affect(CacheKey key) {
        return cleared || byText.containsKey(key.text()) || valueOf(key).isPresent();
    }

    /** Empty unless the transaction has put a value for this very key. */
    Optional<byte[]> valueOf(CacheKey key) {
        return Optional.ofNullable(byText.get(key.text()))
                .filter(change -> change.key().equals(key))
                .flatMap(Change::value)
                .or(() -> fills.of(key).map(PendingFills.Fill::value));
    }

    Collection<Change> all() {
        return byText.values();
    }

    boolean isCleared() {
        return cleared;
    }

    boolean isFull() {
        return bytes > MAX_BYTES;
    }
}

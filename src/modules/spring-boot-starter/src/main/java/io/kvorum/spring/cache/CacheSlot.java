package io.kvorum.spring.cache;

import io.kvorum.api.Entry;
import io.kvorum.api.Value;
import java.util.Base64;
import java.util.Optional;

/**
 * Where the entry of a cache key is stored, and how it is recognized.
 *
 * <p>The primary slot is named by the key's text. Parameters of the entry's content type say which key it belongs to. While a key of other
 * types occupies the primary slot, a key uses an overflow slot.
 *
 * <p>An overflow entry is valid only together with one version of the primary entry. Deleting or replacing the primary entry therefore
 * evicts every key with that text.
 *
 * @param primaryEtag null for the primary slot itself
 */
record CacheSlot(CacheKey key, String primaryEtag) {
    private static final String TYPES = ";types=";
    private static final int DIGEST_DIGITS = 16;

    static CacheSlot primary(CacheKey key) {
        return new CacheSlot(key, null);
    }

    /** The slot of the key, given what its primary slot holds. */
    static CacheSlot of(CacheKey key, Optional<Entry> primary) {
        return primary.filter(entry -> contentType(entry).contains(TYPES)
                        && !contentType(entry).contains(TYPES + digest(key.types())))
                .map(entry -> new CacheSlot(key, entry.etag()))
                .orElseGet(() -> primary(key));
    }

    boolean isOverflow() {
        return primaryEtag != null;
    }

    String name() {
        return isOverflow() ? key.text() + "%types-" + digest(key.types()) : key.text();
    }

    Value wrap(byte[] bytes) {
        return Value.ofBytes(bytes, "application/octet-stream" + owner() + fields());
    }

    /** An entry that counts as a miss for every key, and only gives its slot an ETag. */
    static Value lease() {
        return Value.ofBytes(new byte[0], "application/octet-stream;pending=fill");
    }

    /** An entry that counts as a miss, and names the bytes that a transaction will store. */
    Value placeholder(byte[] bytes) {
        return Value.ofBytes(new byte[0], placeholderType(bytes));
    }

    boolean isPlaceholder(Entry entry, byte[] bytes) {
        return contentType(entry).equals(placeholderType(bytes));
    }

    private String placeholderType(byte[] bytes) {
        return "application/octet-stream" + owner() + ";pending="
                + digest(key.fields() + Base64.getEncoder().encodeToString(bytes));
    }

    /** Empty unless the entry belongs to the key. */
    Optional<byte[]> unwrap(Optional<Entry> found) {
        return found.filter(entry -> contentType(entry).endsWith(owner() + fields()))
                .map(entry -> entry.value().bytes());
    }

    private String owner() {
        return TYPES + digest(key.types()) + (isOverflow() ? ";primary=" + digest(primaryEtag) : "");
    }

    private String fields() {
        return key.fields().isEmpty() ? "" : ";fields=" + digest(key.fields());
    }

    private static String contentType(Entry entry) {
        return entry.value().contentType().orElse("");
    }

    private static String digest(String text) {
        return CacheKeys.sha256(text).substring(0, DIGEST_DIGITS);
    }
}

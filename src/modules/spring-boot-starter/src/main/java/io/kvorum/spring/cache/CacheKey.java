package io.kvorum.spring.cache;

/**
 * A cache key in a form that servers can compare. Different keys can have the same text, as 7 and "7" do, so the text only locates an
 * entry. The other components say whether the entry belongs to this key.
 *
 * @param types the classes of the key and its parts
 * @param fields the {@link KeyFields} of the parts whose {@code toString} may omit something
 */
record CacheKey(String text, String types, String fields) {
    CacheKey withText(String other) {
        return new CacheKey(other, types, fields);
    }

    /** What all keys of one slot have in common. Their writes replace each other, so they are ordered together. */
    CacheKey withoutFields() {
        return new CacheKey(text, types, "");
    }
}

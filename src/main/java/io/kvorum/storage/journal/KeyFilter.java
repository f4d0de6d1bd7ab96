package io.kvorum.storage.journal;

import java.util.Objects;

/**
 * The set of keys that a watch follows: one key, or all keys with a prefix.
 *
 * @param exact whether the filter matches only the key that equals the prefix
 */
public record KeyFilter(String prefix, boolean exact) {
    public KeyFilter {
        Objects.requireNonNull(prefix, "prefix");
    }

    public boolean matches(String key) {
        return exact ? key.equals(prefix) : key.startsWith(prefix);
    }
}

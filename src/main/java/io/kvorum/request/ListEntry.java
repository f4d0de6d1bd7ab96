package io.kvorum.request;

import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.List;

/**
 * A key in a listing, or the prefix of a subdirectory.
 *
 * @param values the metadata of its value or siblings, newest first
 * @param versioned the key's full state if values were requested, otherwise null
 * @param isPrefix whether it represents all keys that begin with {@code key}; see {@link Directory}
 * @param version see {@link KnownVersions}; 0 in a listing without versions
 * @param source in a listing with versions, the record that the values were read from; otherwise null
 */
public record ListEntry(
        String key, List<ListedValue> values, Versioned versioned, boolean isPrefix, long version, Record source) {
    /** Creates an entry for a key, without a version. */
    public ListEntry(String key, List<ListedValue> values, Versioned versioned) {
        this(key, values, versioned, false, 0, null);
    }

    /** Creates an entry for a subdirectory. */
    public static ListEntry ofPrefix(String prefix) {
        return new ListEntry(prefix, List.of(), null, true, 0, null);
    }

    /** A copy with the version and source record that a backup needs. */
    public ListEntry withVersion(long computed, Record readFrom) {
        return new ListEntry(key, values, versioned, isPrefix, computed, readFrom);
    }

    /** The total size of the entry's values. */
    public long valueBytes() {
        long bytes = 0;
        for (ListedValue value : values) {
            bytes += value.bytes();
        }
        return bytes;
    }

    /**
     * Creates an entry from a key's state.
     *
     * @param withValues whether to include the values
     */
    public static ListEntry of(String key, Versioned versioned, boolean withValues) {
        List<ListedValue> shown = new ArrayList<>(1);
        for (Sibling sibling : versioned.siblings()) {
            if (!sibling.isTombstone()) {
                Value value = sibling.value();
                shown.add(new ListedValue(
                        sibling.timestamp(), value.bytes().length, value.contentType(), sibling.expiresMillis()));
            }
        }
        return new ListEntry(key, List.copyOf(shown), withValues ? versioned : null);
    }
}

package io.kvorum.request;

import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.List;

/**
 * A key in a list, or the prefix of a subdirectory.
 *
 * @param values what is said of its value, or of those of all siblings, the latest first
 * @param versioned all that is known of the key, where values are wanted; else null
 * @param isPrefix whether it stands for all keys that begin with {@code key}, see {@link Directory}
 * @param version see {@link KnownVersions}; 0 in a list without them
 * @param source in a list with versions, the record that the values were read from; else null
 */
public record ListEntry(
        String key, List<ListedValue> values, Versioned versioned, boolean isPrefix, long version, Record source) {
    /** A key. */
    public ListEntry(String key, List<ListedValue> values, Versioned versioned) {
        this(key, values, versioned, false, 0, null);
    }

    /** A subdirectory. */
    public static ListEntry ofPrefix(String prefix) {
        return new ListEntry(prefix, List.of(), null, true, 0, null);
    }

    /** This entry as a backup gets it. */
    public ListEntry withVersion(long computed, Record readFrom) {
        return new ListEntry(key, values, versioned, isPrefix, computed, readFrom);
    }

    /** Bytes of all its values. */
    public long valueBytes() {
        long bytes = 0;
        for (ListedValue value : values) {
            bytes += value.bytes();
        }
        return bytes;
    }

    /**
     * An entry for a key that was read.
     *
     * @param withValues whether they are wanted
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

package io.kvorum.replication.explain;

import io.kvorum.version.Attribute;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A key's state with each value truncated. Excerpts merge like full states, because merging depends on dots and
 * timestamps.
 *
 * @param sizes the full size of each value, in bytes
 */
public record Excerpt(Versioned state, Map<Dot, Integer> sizes) {
    /** The maximum number of bytes kept of a value. */
    public static final int VALUE_BYTES = 256;

    static final Excerpt NOTHING = new Excerpt(Versioned.empty(), Map.of());

    static Excerpt of(Versioned whole) {
        Map<Dot, Integer> sizes = new HashMap<>();
        whole.values().forEach(value -> sizes.put(value.dot(), value.value().bytes().length));
        List<Sibling> siblings = whole.siblings().stream()
                .map(Excerpt::withoutReceipts)
                .map(Excerpt::cut)
                .toList();
        return new Excerpt(Versioned.of(whole.context(), siblings, whole.attributes()), Map.copyOf(sizes));
    }

    /** Removes the receipts, which can be large and can hold values that were taken. */
    private static Sibling withoutReceipts(Sibling sibling) {
        return new Sibling(
                sibling.dot(),
                sibling.timestamp(),
                sibling.value(),
                sibling.attributes().without(Attribute.RECEIPTS));
    }

    private static Sibling cut(Sibling sibling) {
        Value value = sibling.value();
        if (value == null || value.bytes().length <= VALUE_BYTES) {
            return sibling;
        }
        // Cut text between characters, so that it stays valid. UTF-8 has at most three continuation bytes in a row.
        int end = VALUE_BYTES;
        while (end > VALUE_BYTES - 3 && (value.bytes()[end] & 0xC0) == 0x80) {
            end--;
        }
        Value beginning = new Value(Arrays.copyOf(value.bytes(), end), value.contentType(), value.isJson());
        return new Sibling(sibling.dot(), sibling.timestamp(), beginning, sibling.attributes());
    }

    /** The full size in bytes of a sibling's value. The sibling must not be a tombstone. */
    public int size(Sibling value) {
        return sizes.get(value.dot());
    }

    Excerpt merge(Excerpt other, ConflictPolicy policy) {
        Map<Dot, Integer> both = new HashMap<>(sizes);
        both.putAll(other.sizes);
        return new Excerpt(state.merge(other.state, policy), Map.copyOf(both));
    }
}

package io.kvorum.request;

import io.kvorum.version.Sibling;
import java.util.List;

/**
 * What {@code If-Match} or {@code If-None-Match} names: any value, or those with one of these entity tags. The entity tag of a value is
 * its dot.
 *
 * @param tags without their quotes; empty for any value
 */
public record ETags(List<String> tags) {
    public static final ETags ANY = new ETags(List.of());

    public ETags {
        tags = List.copyOf(tags);
    }

    /** The entity tag of a value, without quotes. */
    public static String of(Sibling value) {
        return value.dot().toString();
    }

    /** Whether it names this value, which is null when the key has none. */
    public boolean names(Sibling valueOrNull) {
        return valueOrNull != null && (tags.isEmpty() || tags.contains(of(valueOrNull)));
    }

    static ETags parse(String text) {
        return text.equals("*") ? ANY : new ETags(List.of(text.split(",", -1)));
    }

    @Override
    public String toString() {
        return tags.isEmpty() ? "*" : String.join(",", tags);
    }
}

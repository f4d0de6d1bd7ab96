package io.kvorum.client.protocol;

import io.kvorum.failure.KvorumException;
import io.kvorum.request.ETags;
import java.util.function.Function;

/** The validation and formatting of ETag conditions, as options hold them and nodes read them. */
public final class Conditions {
    private Conditions() {}

    /**
     * Rejects a null ETag. Reading an absent key yields a null ETag, and a write that is given it must not silently
     * lose its condition.
     */
    public static String required(String etag) {
        if (etag == null) {
            throw new IllegalArgumentException("The ETag is null, which usually means that the key has no value; use"
                    + " putIfAbsent to create the key");
        }
        return etag;
    }

    /**
     * Returns the condition in the form of a header, or null for null.
     *
     * @throws IllegalArgumentException if the condition is malformed
     */
    public static String spelt(String text, Function<String, ETags> parser) {
        try {
            return text == null ? null : parser.apply(text).toString();
        } catch (KvorumException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Returns the tag in a response's {@code ETag} header, or null if the header is null or does not hold exactly one
     * tag.
     */
    public static String etagOf(String header) {
        try {
            ETags named = header == null ? ETags.ANY : ETags.ofIfMatch(header);
            return named.tags().size() == 1 ? named.tags().get(0) : null;
        } catch (KvorumException spoiltOnTheWay) {
            return null;
        }
    }
}

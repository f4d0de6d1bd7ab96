package io.kvorum.client.protocol;

import io.kvorum.failure.KvorumException;
import io.kvorum.request.ETags;
import java.util.function.Function;

/** The conditions of writes, as options hold them and nodes read them. */
public final class Conditions {
    private Conditions() {}

    /** The read of an absent key has no ETag. A write that is given that null must not lose its condition. */
    public static String required(String etag) {
        if (etag == null) {
            throw new IllegalArgumentException("The ETag is null, which usually means that the key has no value; use"
                    + " putIfAbsent to create the key");
        }
        return etag;
    }

    /**
     * The condition as a header has it; null for null.
     *
     * @throws IllegalArgumentException when it is malformed
     */
    public static String spelt(String text, Function<String, ETags> parser) {
        try {
            return text == null ? null : parser.apply(text).toString();
        } catch (KvorumException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** The tag in the {@code ETag} header of an answer; null when the header is null or holds no single tag. */
    public static String etagOf(String header) {
        try {
            ETags named = header == null ? ETags.ANY : ETags.ofIfMatch(header);
            return named.tags().size() == 1 ? named.tags().get(0) : null;
        } catch (KvorumException spoiltOnTheWay) {
            return null;
        }
    }
}

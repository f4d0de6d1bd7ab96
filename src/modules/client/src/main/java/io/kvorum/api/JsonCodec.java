package io.kvorum.api;

import java.io.IOException;
import java.lang.reflect.Type;

/**
 * An adapter for the application's JSON mapper; see {@link KvorumBuilder#json}. Implementations must be thread-safe.
 *
 * <p>The default mapper uses the Jackson modules that it finds, writes ISO dates with offset and zone, and ignores
 * unknown fields. Some types do not survive a round trip through Jackson:
 *
 * <ul>
 *   <li>Fields declared as {@code Object} return as JSON types, so a {@code BigDecimal} becomes a {@code Double}. Use a
 *       record or a {@code TypeRef}.
 *   <li>{@code java.sql.Timestamp} and {@code Calendar} lose their zone and sub-millisecond precision. Use
 *       {@code java.time}.
 *   <li>A relative {@code Path} that contains a colon becomes absolute.
 * </ul>
 */
public interface JsonCodec {

    /**
     * Returns a codec that uses the given Jackson mapper, with its modules and settings.
     *
     * @param objectMapper a Jackson 2 or 3 {@code ObjectMapper}
     * @throws IllegalArgumentException if the argument is not such a mapper
     */
    static JsonCodec jackson(Object objectMapper) {
        return JacksonCodec.of(objectMapper);
    }

    /** Converts an object, which is never null, to JSON. */
    String toJson(Object value) throws IOException;

    /** Converts JSON to an object of the given type. */
    Object fromJson(String json, Type type) throws IOException;
}

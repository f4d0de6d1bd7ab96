package io.kvorum.json;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;

/** An application's mapper, which ignores unknown members. */
final class TypedJson {
    static final ObjectMapper MAPPER = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private TypedJson() {}

    static RoundTrip roundTrip(Class<?> type) {
        return json -> MAPPER.writeValueAsString(MAPPER.readValue(json, type));
    }

    /** Lets a test write JSON with single quotes. */
    static String json(String quoted) {
        return quoted.replace('\'', '"');
    }
}

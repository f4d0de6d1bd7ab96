package io.kvorum.client.protocol;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.LinkedHashMap;

/** The members of a response that a result reads only when its caller asks for them. */
public final class AnswerMembers {
    public static final String ETAG = "etag";
    public static final String EXPIRES = "expires";

    private AnswerMembers() {}

    /** Returns the ETag in a response, or null if it has none. */
    public static String etag(JsonObject answer) {
        return answer.getValue(ETAG) instanceof String etag ? etag : null;
    }

    /** Returns when the value in a response expires, or null if it never does. */
    public static Instant expires(JsonObject answer) {
        String expires = (String) answer.getValue(EXPIRES);
        return expires == null ? null : Instant.parse(expires);
    }

    /**
     * Returns a deep copy that keeps the order of the members, which {@link JsonObject#copy} does only for its own kind
     * of map.
     */
    public static JsonObject copy(JsonObject answer) {
        return new JsonObject(new LinkedHashMap<>(answer.getMap())).copy();
    }
}

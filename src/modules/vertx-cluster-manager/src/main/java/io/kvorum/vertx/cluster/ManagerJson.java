package io.kvorum.vertx.cluster;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;

/**
 * Reads and writes the manager's documents. The methods of {@link JsonObject} would use Vert.x's global mapper, which the application may
 * have configured, for example to write numbers as strings.
 */
final class ManagerJson {
    private static final JacksonCodec CODEC = new JacksonCodec();

    private ManagerJson() {}

    static String text(Object value) {
        return CODEC.toString(value, false);
    }

    static Object value(String text) {
        return CODEC.fromString(text);
    }

    static JsonObject object(String text) {
        return object(Buffer.buffer(text));
    }

    static JsonObject object(Buffer bytes) {
        if (CODEC.fromBuffer(bytes) instanceof JsonObject object) {
            return object;
        }
        throw new DecodeException("expected a JSON object");
    }

    /** Encodes one of the application's own objects, with its mapper. */
    static String applicationText(Object value) {
        return Json.encode(value);
    }
}

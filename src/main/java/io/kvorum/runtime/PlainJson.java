package io.kvorum.runtime;

import io.kvorum.text.LineEnds;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;

/**
 * Reads and writes objects that hold only JSON's own types. The methods of {@link JsonObject} would use Vert.x's global mapper, which
 * belongs to the application. Its hundreds of classes also slow down a start or stall an event loop.
 */
public final class PlainJson {
    private static final JacksonCodec CODEC = new JacksonCodec();

    private PlainJson() {}

    public static Buffer encode(JsonObject object) {
        return CODEC.toBuffer(object);
    }

    /** Encodes any JSON value. A string comes back quoted and escaped, which makes it safe for a log. */
    public static String text(Object value) {
        return CODEC.toString(value, false);
    }

    public static String encodePrettily(JsonObject object) {
        return LineEnds.normalize(CODEC.toString(object, true));
    }

    /**
     * Parses any JSON value.
     *
     * @throws DecodeException if the text is not JSON
     */
    public static Object value(Buffer text) {
        return CODEC.fromBuffer(text);
    }

    /**
     * Parses an object.
     *
     * @throws DecodeException if the text is not a JSON object
     */
    public static JsonObject object(Buffer text) {
        if (value(text) instanceof JsonObject object) {
            return object;
        }
        throw new DecodeException("expected a JSON object");
    }
}

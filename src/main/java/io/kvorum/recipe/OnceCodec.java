package io.kvorum.recipe;

import io.kvorum.json.RenamedMembers;
import io.kvorum.runtime.ApplicationJson;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/** Converts the results of {@link KvSharedData#once} to values and back. */
final class OnceCodec {
    private OnceCodec() {}

    static Value encode(Object result) {
        if (result instanceof Value value) {
            return value;
        }
        if (result instanceof String text) {
            return Value.text(text);
        }
        if (result instanceof Buffer buffer) {
            return bytes(buffer.getBytes());
        }
        return result instanceof byte[] array ? bytes(array.clone()) : Value.json(ApplicationJson.text(result));
    }

    static Value bytes(byte[] bytes) {
        return new Value(bytes, "application/octet-stream");
    }

    /** Like {@link #decode}, for a result that another version of the application may have stored. */
    static <T> T replay(Value stored, Class<T> type) {
        T result = decode(stored, type);
        if (result != null && stored.isJson()) {
            RenamedMembers.requireNone(stored.asText(), json -> encode(decode(Value.json(json), type))
                    .asText());
        }
        return result;
    }

    static <T> T decode(Value stored, Class<T> type) {
        if (stored == null || type == Void.class) {
            return null;
        }
        if (type == Value.class) {
            return type.cast(stored);
        }
        if (type == Buffer.class || type == byte[].class) {
            return type.cast(type == Buffer.class ? Buffer.buffer(stored.bytes()) : stored.bytes());
        }
        String text = stored.asText();
        if (text == null) {
            throw new IllegalArgumentException("The stored result is not valid UTF-8; read it as a Buffer");
        }
        if (type == String.class) {
            return type.cast(text);
        }
        String json = stored.isJson() ? text : PlainJson.text(text);
        return type == JsonObject.class || type == JsonArray.class
                ? type.cast(ApplicationJson.value(json))
                : ApplicationJson.value(json, type);
    }
}

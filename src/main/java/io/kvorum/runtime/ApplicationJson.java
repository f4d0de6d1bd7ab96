package io.kvorum.runtime;

import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;

/**
 * Converts the application's own objects with Vert.x's global mapper. The application may have configured that mapper, for example to
 * write numbers as strings. Kvorum's documents therefore use {@link PlainJson}, and JSON that is already text is passed on as it is.
 */
public final class ApplicationJson {
    private ApplicationJson() {}

    public static String text(Object value) {
        return Json.encode(value);
    }

    /** Unlike {@link #text}, this escapes surrogate pairs. */
    public static byte[] bytes(Object value) {
        return Json.encodeToBuffer(value).getBytes();
    }

    public static Object value(String text) {
        return Json.decodeValue(text);
    }

    public static <T> T value(String text, Class<T> type) {
        return Json.decodeValue(text, type);
    }

    public static JsonObject object(String text) {
        return new JsonObject(text);
    }

    /** Loads the mapper without using it. It caches its serializers, so any use could defeat the application's later settings. */
    public static void load() {
        var unused = Json.CODEC;
    }
}

package io.kvorum.json;

import io.kvorum.json.fast.Utf8;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The members of an object that {@link JsonShape} has checked. */
public final class JsonFields {
    /**
     * A string member is a {@code String}, or its bytes in valid UTF-8. Any other JSON in a member of kind {@code ANY}
     * is a {@link Document}.
     */
    private final Map<String, Object> values;

    /** A JSON value other than a string, in its original bytes. */
    record Document(ByteBuffer json) {}

    JsonFields(Map<String, Object> values) {
        this.values = values;
    }

    /** Combines these members with other members, which must have different names. */
    public JsonFields and(JsonFields others) {
        Map<String, Object> all = new HashMap<>(values);
        all.putAll(others.values);
        return new JsonFields(all);
    }

    /** The members that are there. */
    Set<String> names() {
        return values.keySet();
    }

    /** The member as a {@code String}, {@code Long} or {@code Boolean}, by its kind; null when absent. */
    public Object get(String name) {
        Object value = values.get(name);
        return value instanceof byte[] bytes ? new String(bytes, StandardCharsets.UTF_8) : value;
    }

    /** The member of kind {@code TEXT} or {@code LEVEL}, null when absent. */
    public String text(String name) {
        return (String) get(name);
    }

    /** The original bytes of a member of kind {@code ANY}, or null if the member is a string or absent. */
    public byte[] document(String name) {
        return values.get(name) instanceof Document document ? document.json().array() : null;
    }

    /** Whether the member is there. */
    public boolean has(String name) {
        return values.containsKey(name);
    }

    /**
     * The text of a member, which must be there, in UTF-8.
     *
     * @throws IllegalArgumentException when the text has an unpaired surrogate, which no UTF-8 can carry
     */
    public byte[] utf8(String name) {
        return values.get(name) instanceof byte[] bytes
                ? bytes
                : Utf8.requireEncodable(text(name)).getBytes(StandardCharsets.UTF_8);
    }

    /** The member of kind {@code NUMBER}, null when absent. */
    public Long number(String name) {
        return (Long) values.get(name);
    }

    /** The member of kind {@code FLAG}, false when absent. */
    public boolean flag(String name) {
        return Boolean.TRUE.equals(values.get(name));
    }
}

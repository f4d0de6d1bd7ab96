package io.kvorum.api;

import io.kvorum.client.SiblingView;
import io.kvorum.json.RoundTrip;
import io.kvorum.json.ThreeWayMerge;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Turns the application's objects into stored values and back. It calls the application's codec, so it never runs on an event loop. */
final class Conversion {
    private static final String BINARY = "application/octet-stream";
    private static final Set<Class<?>> UNMAPPED =
            Set.of(String.class, byte[].class, Value.class, Long.class, Integer.class, Boolean.class);

    private final JsonCodec codec;

    /** The key to name in error messages; null if the value has none. */
    private final String key;

    Conversion(JsonCodec codec) {
        this(codec, null);
    }

    private Conversion(JsonCodec codec, String key) {
        this.codec = codec;
        this.key = key;
    }

    /** A copy whose errors name this key. */
    Conversion of(String key) {
        return new Conversion(codec, key);
    }

    private String subject() {
        return key == null ? "The value" : "The value of " + Json.encode(key);
    }

    io.kvorum.version.Value encode(Object value) {
        Objects.requireNonNull(value, "A value cannot be null; delete the key instead");
        if (value instanceof String text) {
            return io.kvorum.version.Value.text(text);
        }
        if (value instanceof byte[] bytes) {
            return new io.kvorum.version.Value(bytes.clone(), BINARY);
        }
        if (value instanceof Value own) {
            return own.stored();
        }
        if (value instanceof Long || value instanceof Integer || value instanceof Boolean) {
            return io.kvorum.version.Value.json(value.toString());
        }
        try {
            return io.kvorum.version.Value.json(codec.toJson(value));
        } catch (NoJsonMapperException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "A value of type " + value.getClass().getName() + " cannot be written as JSON: " + e.getMessage(),
                    e);
        }
    }

    /** The JSON of an update's argument, to which its result is compared. Null if the codec has no part in it, or cannot write it. */
    String baseOf(Object argument) {
        try {
            return isMapped(argument) ? codec.toJson(argument) : null;
        } catch (IOException | RuntimeException e) {
            // The function may still return a value that can be written.
            return null;
        }
    }

    /** Whether objects like this one pass through the codec. */
    static boolean isMapped(Object value) {
        return value != null && !UNMAPPED.contains(value.getClass());
    }

    RoundTrip roundTrip(Type type) {
        return json -> codec.toJson(codec.fromJson(json, type));
    }

    /**
     * Encodes an update's result in the format of the value that it replaces, if it can be read back from that format.
     *
     * @param before null if the key had no value
     * @param base see {@link #baseOf}. What the result has in common with it stays as it is stored
     * @param type the type as which the update read the value
     */
    io.kvorum.version.Value encodeLike(io.kvorum.version.Value before, String base, Object value, Class<?> type) {
        io.kvorum.version.Value after = encode(value);
        if (before == null || value instanceof Value) {
            return after;
        }
        if (base != null && after.isJson()) {
            String stored = before.asText();
            String changed = after.asText();
            String merged = ThreeWayMerge.merge(stored, base, changed, roundTrip(type));
            if (merged.equals(stored)) {
                return before;
            }
            after = merged.equals(changed) ? after : io.kvorum.version.Value.json(merged);
        }
        boolean isVerbatim = type == String.class || type == byte[].class;
        if (before.contentType() != null) {
            // The codec reads such bytes as JSON, so a JSON string needs its quotes.
            boolean needsQuotes = !isVerbatim && !after.isJson() && after.contentType() == null;
            byte[] bytes = needsQuotes ? Json.encode(after.asText()).getBytes(StandardCharsets.UTF_8) : after.bytes();
            return new io.kvorum.version.Value(bytes, before.contentType());
        }
        String text = after.asText();
        if (text == null) {
            return after;
        }
        if (before.isJson()) {
            return isVerbatim ? document(text).orElse(after) : after;
        }
        boolean isScalar = type.isPrimitive() || type == Boolean.class || Number.class.isAssignableFrom(type);
        return isVerbatim || isScalar || beginsLikeDocument(text) ? io.kvorum.version.Value.text(text) : after;
    }

    /** Parses text as a JSON value. Empty if it is not JSON, or is a JSON string, which would lose its quotes. */
    private static Optional<io.kvorum.version.Value> document(String text) {
        try {
            return Optional.of(io.kvorum.version.Value.json(text)).filter(io.kvorum.version.Value::isJson);
        } catch (IllegalArgumentException noJson) {
            return Optional.empty();
        }
    }

    private static boolean beginsLikeDocument(String text) {
        String start = text.stripLeading();
        return start.startsWith("{") || start.startsWith("[");
    }

    @SuppressWarnings("unchecked") // long.class is a Class<Long> that cannot cast
    <T> T decode(io.kvorum.version.Value stored, Class<T> type) {
        Class<?> boxed = type.isPrimitive() ? MethodType.methodType(type).wrap().returnType() : type;
        return (T) boxed.cast(decodeAny(stored, boxed));
    }

    Object decodeAny(io.kvorum.version.Value stored, Type type) {
        if (type == Value.class) {
            return new Value(stored, this);
        }
        if (type == byte[].class) {
            return stored.bytes().clone();
        }
        String text = stored.asText();
        if (text == null) {
            throw new IllegalArgumentException(subject() + " is not valid UTF-8; read it as byte[]");
        }
        try {
            return fromText(text, !stored.isJson() && stored.contentType() == null, type);
        } catch (NoJsonMapperException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    subject() + " cannot be read as " + type.getTypeName() + ": " + e.getMessage(), e);
        }
    }

    private Object fromText(String text, boolean isPlainText, Type type) throws IOException {
        if (type == String.class) {
            return text;
        }
        if (type == Long.class) {
            return Long.valueOf(text.strip());
        }
        if (type == Integer.class) {
            return Integer.valueOf(text.strip());
        }
        if (type == Boolean.class) {
            return switch (text.strip()) {
                case "true" -> true;
                case "false" -> false;
                default -> throw new IllegalArgumentException("expected true or false");
            };
        }
        return isPlainText ? fromPlainText(text, type) : codec.fromJson(text, type);
    }

    /** Decodes plain text, which may be a JSON string such as an enum or a date, or a whole document that was stored as text. */
    private Object fromPlainText(String text, Type type) throws IOException {
        if (!beginsLikeDocument(text)) {
            return codec.fromJson(Json.encode(text), type);
        }
        try {
            return codec.fromJson(text, type);
        } catch (IOException | RuntimeException asDocument) {
            try {
                return codec.fromJson(Json.encode(text), type);
            } catch (IOException | RuntimeException asString) {
                throw asDocument;
            }
        }
    }

    /** The values among these versions, without the deletes. */
    List<Value> values(List<SiblingView> siblings) {
        List<Value> values = new ArrayList<>(siblings.size());
        for (SiblingView sibling : siblings) {
            if (!sibling.tombstone()) {
                values.add(new Value(sibling.value(), this));
            }
        }
        return Collections.unmodifiableList(values);
    }
}

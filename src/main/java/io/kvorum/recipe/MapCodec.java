package io.kvorum.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.runtime.ApplicationJson;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/** Encodes a map's keys and values so that each is decoded as its original type. */
final class MapCodec {
    private static final String TYPE = "application/vnd.kvorum.";
    private static final String BYTES = TYPE + "bytes";
    private static final String OBJECT = TYPE + "cluster-serializable";
    private static final String SERIALIZED = TYPE + "serializable";
    private static final String BUFFER = "application/octet-stream";

    /** Begins a key that names its type, as in {@code ~long:7}. */
    private static final String TYPED = "~";

    private static final String JSON_KEY = TYPED + "json:";

    /** The tags of keys that are stored in Base64, by the content type that they would have as values. */
    private static final Map<String, String> BINARY_TAGS =
            Map.of(BUFFER, "buffer", BYTES, "bytes", OBJECT, "cluster-serializable", SERIALIZED, "serializable");

    /** A type that is stored as its {@code toString()}. The tags are part of what is stored. */
    private record Scalar(String tag, Class<?> type, Function<String, Object> parser) {}

    private static final List<Scalar> SCALARS = List.of(
            new Scalar("string", String.class, text -> text),
            new Scalar("boolean", Boolean.class, Boolean::valueOf),
            new Scalar("char", Character.class, text -> text.charAt(0)),
            new Scalar("byte", Byte.class, Byte::valueOf),
            new Scalar("short", Short.class, Short::valueOf),
            new Scalar("int", Integer.class, Integer::valueOf),
            new Scalar("long", Long.class, Long::valueOf),
            new Scalar("float", Float.class, Float::valueOf),
            new Scalar("double", Double.class, Double::valueOf),
            new Scalar("big-integer", BigInteger.class, BigInteger::new),
            new Scalar("big-decimal", BigDecimal.class, BigDecimal::new),
            new Scalar("uuid", UUID.class, UUID::fromString),
            new Scalar("instant", Instant.class, Instant::parse));

    /** Stores no object that needs Java serialization. */
    static final MapCodec DEFAULT = new MapCodec(List.of());

    private final JavaSerialization serialization;

    MapCodec(List<String> allowedClasses) {
        this.serialization = new JavaSerialization(allowedClasses);
    }

    String encodeKey(Object key) {
        if (key instanceof String text && !text.startsWith(TYPED)) {
            return text;
        }
        if (key instanceof JsonObject || key instanceof JsonArray) {
            return JSON_KEY + ApplicationJson.text(sorted(ApplicationJson.value(ApplicationJson.text(key))));
        }
        return scalar(key).map(scalar -> TYPED + scalar.tag() + ":" + key).orElseGet(() -> {
            Value value = encode(key);
            return TYPED + BINARY_TAGS.get(value.contentType()) + ":"
                    + Base64.getUrlEncoder().withoutPadding().encodeToString(value.bytes());
        });
    }

    /** Equal JSON objects must be the same key, whatever the order of their members. */
    private static Object sorted(Object json) {
        if (json instanceof JsonObject object) {
            Map<String, Object> members = new TreeMap<>();
            object.forEach(member -> members.put(member.getKey(), sorted(member.getValue())));
            return new JsonObject(members);
        }
        return json instanceof JsonArray array
                ? new JsonArray(array.stream().map(MapCodec::sorted).toList())
                : json;
    }

    Object decodeKey(String text) {
        if (text.startsWith(JSON_KEY)) {
            return ApplicationJson.value(text.substring(JSON_KEY.length()));
        }
        for (Scalar scalar : SCALARS) {
            String start = TYPED + scalar.tag() + ":";
            if (text.startsWith(start)) {
                return scalar.parser().apply(text.substring(start.length()));
            }
        }
        for (Map.Entry<String, String> binary : BINARY_TAGS.entrySet()) {
            String start = TYPED + binary.getValue() + ":";
            if (text.startsWith(start)) {
                return decode(
                        new Value(Base64.getUrlDecoder().decode(text.substring(start.length())), binary.getKey()));
            }
        }
        return text;
    }

    Value encode(Object value) {
        if (value instanceof String text) {
            return Value.text(text);
        }
        if (value instanceof JsonObject || value instanceof JsonArray) {
            return Value.json(ApplicationJson.text(value));
        }
        if (value instanceof Buffer buffer) {
            return new Value(buffer.getBytes(), BUFFER);
        }
        if (value instanceof byte[] bytes) {
            return new Value(bytes.clone(), BYTES);
        }
        if (value instanceof ClusterSerializable object) {
            return encodeObject(object);
        }
        Optional<Scalar> scalar = scalar(value);
        if (scalar.isPresent()) {
            return new Value(
                    Value.text(value.toString()).bytes(), TYPE + scalar.get().tag());
        }
        if (value instanceof Serializable && serialization.isOn()) {
            return new Value(serialization.serialize(value), SERIALIZED);
        }
        throw new IllegalArgumentException(
                "A map takes String, numbers, Boolean, Character, UUID, Instant, JsonObject (see JsonObject.mapFrom),"
                        + " JsonArray, Buffer, byte[] and ClusterSerializable. For a Serializable class, add its name to"
                        + " allowedClasses. Expected one of these, got "
                        + (value == null ? "null" : value.getClass().getName()));
    }

    /** Decodes a value. One with an unknown content type, stored by another program, is returned as a {@link Buffer}. */
    Object decode(Value value) {
        String type = value.contentType();
        if (value.isJson()) {
            return ApplicationJson.value(value.asText());
        }
        if (type == null) {
            return value.asText();
        }
        return switch (type) {
            case BYTES -> value.bytes();
            case OBJECT -> decodeObject(Buffer.buffer(value.bytes()));
            case SERIALIZED -> serialization.deserialize(value.bytes());
            default ->
                SCALARS.stream()
                        .filter(scalar -> type.equals(TYPE + scalar.tag()))
                        .findFirst()
                        .map(scalar -> scalar.parser().apply(value.asText()))
                        .orElseGet(() -> Buffer.buffer(value.bytes()));
        };
    }

    /** Compares decoded values too, because equal JSON objects may differ in the order of their members. */
    boolean same(Value one, Value other) {
        return one.equals(other) || Objects.equals(decode(one), decode(other));
    }

    private static Optional<Scalar> scalar(Object object) {
        return SCALARS.stream()
                .filter(scalar -> scalar.type().isInstance(object))
                .findFirst();
    }

    private static Value encodeObject(ClusterSerializable object) {
        String name = object.getClass().getName();
        // Check that a reader could instantiate the class before storing the value.
        ClusterSerializable unused = instantiate(name, object.getClass().getClassLoader());
        byte[] bytes = name.getBytes(UTF_8);
        Buffer buffer = Buffer.buffer().appendUnsignedShort(bytes.length).appendBytes(bytes);
        object.writeToBuffer(buffer);
        return new Value(buffer.getBytes(), OBJECT);
    }

    private static Object decodeObject(Buffer buffer) {
        int end = Short.BYTES + buffer.getUnsignedShort(0);
        ClusterSerializable object = instantiate(buffer.getString(Short.BYTES, end), JavaSerialization.classLoader());
        object.readFromBuffer(end, buffer);
        return object;
    }

    private static ClusterSerializable instantiate(String name, ClassLoader loader) {
        try {
            // The class is not initialized until it is known to be ClusterSerializable.
            return Class.forName(name, false, loader)
                    .asSubclass(ClusterSerializable.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new IllegalArgumentException(
                    "Cannot read a map value of class " + PlainJson.text(name) + ". The class must be public, be on the"
                            + " class path, implement ClusterSerializable and have a public no-argument constructor",
                    e);
        }
    }
}

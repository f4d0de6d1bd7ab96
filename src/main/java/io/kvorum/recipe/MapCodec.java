package io.kvorum.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;

/**
 * How the keys and values of a map are stored, so that each comes back as the type that it was. Java serialization is not used: with it,
 * whoever can write a key could run code in every reader.
 */
final class MapCodec {
    private static final String TYPE = "application/vnd.kvorum.";
    private static final String BYTES = TYPE + "bytes";
    private static final String OBJECT = TYPE + "cluster-serializable";

    /** Begins a key that names its type, as in {@code ~long:7}. */
    private static final String TYPED = "~";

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

    private MapCodec() {}

    static String encodeKey(Object key) {
        if (key instanceof String text && !text.startsWith(TYPED)) {
            return text;
        }
        return TYPED + tag(key, "A map key must be a String, number, Boolean, Character, UUID or Instant") + ":" + key;
    }

    static Object decodeKey(String text) {
        for (Scalar scalar : SCALARS) {
            String start = TYPED + scalar.tag() + ":";
            if (text.startsWith(start)) {
                return scalar.parser().apply(text.substring(start.length()));
            }
        }
        return text;
    }

    static Value encode(Object value) {
        if (value instanceof String text) {
            return Value.text(text);
        }
        if (value instanceof JsonObject || value instanceof JsonArray) {
            return Value.json(Json.encode(value));
        }
        if (value instanceof Buffer buffer) {
            return new Value(buffer.getBytes(), "application/octet-stream");
        }
        if (value instanceof byte[] bytes) {
            return new Value(bytes.clone(), BYTES);
        }
        if (value instanceof ClusterSerializable object) {
            return encodeObject(object);
        }
        String tag = tag(
                value,
                "A map value must be a String, number, Boolean, Character, UUID, Instant,"
                        + " JsonObject (see JsonObject.mapFrom), JsonArray, Buffer, byte[] or"
                        + " ClusterSerializable");
        return new Value(Value.text(value.toString()).bytes(), TYPE + tag);
    }

    /** What another program stored with a content type of its own comes as a {@link Buffer}. */
    static Object decode(Value value) {
        String type = value.contentType();
        if (value.isJson()) {
            return Json.decodeValue(value.asText());
        }
        if (type == null) {
            return value.asText();
        }
        return switch (type) {
            case BYTES -> value.bytes();
            case OBJECT -> decodeObject(Buffer.buffer(value.bytes()));
            default ->
                SCALARS.stream()
                        .filter(scalar -> type.equals(TYPE + scalar.tag()))
                        .findFirst()
                        .map(scalar -> scalar.parser().apply(value.asText()))
                        .orElseGet(() -> Buffer.buffer(value.bytes()));
        };
    }

    /** Bytes alone would not do, because equal JSON objects may have their members in another order. */
    static boolean same(Value one, Value other) {
        return one.equals(other) || Objects.equals(decode(one), decode(other));
    }

    private static String tag(Object object, String expected) {
        return SCALARS.stream()
                .filter(scalar -> scalar.type().isInstance(object))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(expected + ", got "
                        + (object == null ? "null" : object.getClass().getName())))
                .tag();
    }

    private static Value encodeObject(ClusterSerializable object) {
        String name = object.getClass().getName();
        // What nobody could read is not stored.
        ClusterSerializable unused = instantiate(name, object.getClass().getClassLoader());
        byte[] bytes = name.getBytes(UTF_8);
        Buffer buffer = Buffer.buffer().appendUnsignedShort(bytes.length).appendBytes(bytes);
        object.writeToBuffer(buffer);
        return new Value(buffer.getBytes(), OBJECT);
    }

    private static Object decodeObject(Buffer buffer) {
        int end = Short.BYTES + buffer.getUnsignedShort(0);
        ClassLoader loader = Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), MapCodec.class.getClassLoader());
        ClusterSerializable object = instantiate(buffer.getString(Short.BYTES, end), loader);
        object.readFromBuffer(end, buffer);
        return object;
    }

    private static ClusterSerializable instantiate(String name, ClassLoader loader) {
        try {
            // No code of the class runs before it is known to be meant for this.
            return Class.forName(name, false, loader)
                    .asSubclass(ClusterSerializable.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new IllegalArgumentException(
                    "Cannot read a map value of class " + Json.encode(name) + ". The class must be public, be on the"
                            + " class path, implement ClusterSerializable and have a public no-argument constructor",
                    e);
        }
    }
}

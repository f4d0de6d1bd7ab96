package io.kvorum.json;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.fast.Utf8;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/**
 * The schema of a flat JSON object that a client or node sends, and its strict reader. Malformed JSON, trailing data,
 * duplicate or unknown members and wrong types are refused, with a message that says what was found where and what was
 * expected. Thread-safe.
 *
 * @param what the object's name in error messages, for example {@code The body}
 * @param example a valid object, for error messages
 * @param members the members that the object may have
 * @param nullIsAbsent whether a null member counts as absent; a member of kind {@code ANY} keeps its null
 */
public record JsonShape(String what, String example, Map<String, Kind> members, boolean nullIsAbsent) {
    /** What a member must be. */
    public enum Kind {
        TEXT("a string"),
        NUMBER("a whole number"),
        FLAG("true or false"),
        /** A string, or any other JSON, which is kept in its original bytes. */
        ANY("JSON"),
        /** A quorum, kept as text. */
        LEVEL("a number of replicas, \"one\", \"quorum\" or \"all\""),
        /** A whole number with a sign, kept as text. It may come as a string, because JavaScript rounds large numbers. */
        INTEGER("a whole number like 5 or -1"),
        /** How long something lasts, kept as text. */
        TIME("a duration like \"90s\" or a number of seconds");

        private final String expected;

        /** Whether a whole number is as good as a text. */
        private boolean isTextOrNumber() {
            return this == LEVEL || this == INTEGER || this == TIME;
        }

        Kind(String expected) {
            this.expected = expected;
        }
    }

    public JsonShape {
        members = Map.copyOf(members);
    }

    /** A shape that refuses null for a member. */
    public JsonShape(String what, String example, Map<String, Kind> members) {
        this(what, example, members, false);
    }

    /**
     * Returns the shape of a client's request. A null member counts as absent, because programs write null for missing
     * values.
     */
    public static JsonShape ofRequest(String what, String example, Map<String, Kind> members) {
        return new JsonShape(what, example, members, true);
    }

    /**
     * Reads a body.
     *
     * @throws KvorumException INVALID_REQUEST when it is not exactly one object of this shape
     */
    public JsonFields read(byte[] body) {
        if (body.length == 0) {
            throw invalid(what + " is empty; expected " + example);
        }
        Map<String, Object> plain = FastObject.readOrNull(body, members);
        return plain != null ? new JsonFields(plain) : parse(body);
    }

    /** {@link #read(byte[])} by the parser alone. */
    JsonFields parse(byte[] body) {
        return parsed(what, body, this::members);
    }

    /**
     * Reads a body that is any JSON.
     *
     * @param what it is called in messages
     * @param member name under which the result has it, as if it had been a member of kind {@code ANY}
     * @throws KvorumException INVALID_REQUEST when it is not exactly one JSON value
     */
    public static JsonFields readAny(String what, String member, byte[] body) {
        Object plain = FastObject.readAnyOrNull(body);
        return plain != null ? new JsonFields(Map.of(member, plain)) : parseAny(what, member, body);
    }

    /** {@link #readAny} by the parser alone. */
    static JsonFields parseAny(String what, String member, byte[] body) {
        return parsed(what, body, source -> {
            JsonParser json = source.parser();
            if (json.nextToken() == null) {
                throw invalid(what + " is empty; expected JSON");
            }
            Object value = value(source, Kind.ANY);
            if (json.nextToken() != null) {
                throw invalid(what + " has trailing data after its JSON value" + JsonSource.where(json));
            }
            return new JsonFields(Map.of(member, value));
        });
    }

    /**
     * Returns the documents in a response: the values of all members with this name, in order. Strings, and members
     * inside another document, are skipped.
     *
     * @throws KvorumException INVALID_REQUEST if the response is malformed JSON
     */
    public static List<byte[]> documents(String what, String name, byte[] answer) {
        return parsed(what, answer, source -> {
            List<byte[]> documents = new ArrayList<>();
            JsonParser json = source.parser();
            while (json.nextToken() != null) {
                if (json.currentToken() == JsonToken.FIELD_NAME
                        && json.currentName().equals(name)
                        && json.nextToken() != JsonToken.VALUE_STRING) {
                    documents.add(source.value());
                }
            }
            return documents;
        });
    }

    /** Reads what there is from the first token on. */
    @FunctionalInterface
    private interface Reading<T> {
        T of(JsonSource source) throws IOException;
    }

    private static <T> T parsed(String what, byte[] body, Reading<T> reading) {
        try (JsonSource source = new JsonSource(what, body)) {
            return reading.of(source);
        } catch (JsonProcessingException e) {
            throw notJson(what, e);
        } catch (IOException e) {
            throw invalid(what + " is not valid JSON: " + e.getMessage());
        }
    }

    private JsonFields members(JsonSource source) throws IOException {
        JsonParser json = source.parser();
        if (json.nextToken() != JsonToken.START_OBJECT) {
            throw invalid(what + " is not a JSON object; expected " + example);
        }
        Map<String, Object> values = new HashMap<>();
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String name = json.currentName();
            Kind kind = known(name);
            json.nextToken();
            Object value = value(source, kind);
            if (value == null && kind == Kind.NUMBER && json.currentToken() == JsonToken.VALUE_NUMBER_INT) {
                throw invalid(what + " is invalid. The field \"" + name + "\" is out of range for a 64-bit integer"
                        + JsonSource.where(json));
            }
            if (value == null && !(nullIsAbsent && json.currentToken() == JsonToken.VALUE_NULL)) {
                throw wrongType(name, kind, found(json.currentToken()) + JsonSource.where(json));
            }
            if (values.containsKey(name)) {
                throw invalid(what + " has a duplicate field \"" + name + "\"" + JsonSource.where(json));
            }
            values.put(name, value);
        }
        values.values().removeIf(Objects::isNull);
        if (json.nextToken() != null) {
            throw invalid(what + " has trailing data after the JSON object" + JsonSource.where(json));
        }
        return new JsonFields(values);
    }

    /**
     * A parser over bytes that are certain to be UTF-8.
     *
     * @throws KvorumException INVALID_REQUEST when they are not
     */
    public static JsonParser parser(String what, byte[] body) throws IOException {
        return new JsonSource(what, body).parser();
    }

    /**
     * Like {@link #parser}, but the parser's positions count bytes instead of characters.
     *
     * @throws KvorumException INVALID_REQUEST if the body is not valid UTF-8
     */
    static JsonParser byteParser(String what, byte[] body) {
        if (!Utf8.isValid(body)) {
            throw invalid(what + " is not valid UTF-8");
        }
        try {
            return JsonSource.newFactory().createParser(body);
        } catch (IOException e) {
            throw invalid(what + " cannot be read: " + e.getMessage());
        }
    }

    /** The refusal of broken JSON. */
    public static KvorumException notJson(String what, JsonProcessingException e) {
        JsonLocation place = e.getLocation();
        // A number, name or nesting beyond the parser's own limits is reported without a place.
        String where = place == null ? "" : " (line " + place.getLineNr() + ", column " + place.getColumnNr() + ")";
        return invalid(what + " is not valid JSON" + where + ": " + e.getOriginalMessage());
    }

    /**
     * Checks an object that is parsed already.
     *
     * @throws KvorumException INVALID_REQUEST when it is not of this shape
     */
    public JsonFields read(Map<String, Object> object) {
        Map<String, Object> values = new HashMap<>();
        object.forEach((name, found) -> {
            Kind kind = known(name);
            if (found == null && nullIsAbsent && kind != Kind.ANY) {
                return;
            }
            Object value = value(found, kind);
            if (value == null) {
                throw wrongType(
                        name, kind, found == null ? "null" : found.getClass().getSimpleName());
            }
            values.put(name, value);
        });
        return new JsonFields(values);
    }

    /**
     * Checks members that were read with a wider shape.
     *
     * @throws KvorumException INVALID_REQUEST if this shape lacks any of those members
     */
    public void requireKnown(JsonFields fields) {
        fields.names().forEach(this::known);
    }

    private Kind known(String name) {
        // Objects that never were JSON may have a member without a name.
        Kind kind = name == null ? null : members.get(name);
        if (kind == null) {
            throw invalid(what + " has an unknown field \"" + name + "\". Valid fields: "
                    + String.join(", ", new TreeSet<>(members.keySet())));
        }
        return kind;
    }

    private static Object value(JsonSource source, Kind kind) throws IOException {
        JsonParser json = source.parser();
        if (kind == Kind.ANY) {
            return json.currentToken() == JsonToken.VALUE_STRING
                    ? json.getText()
                    : new JsonFields.Document(ByteBuffer.wrap(source.value()));
        }
        return switch (json.currentToken()) {
            case VALUE_STRING -> kind == Kind.TEXT || kind.isTextOrNumber() ? json.getText() : null;
            case VALUE_NUMBER_INT ->
                switch (kind) {
                    case NUMBER ->
                        json.getNumberType() == JsonParser.NumberType.BIG_INTEGER ? null : json.getLongValue();
                    case LEVEL, INTEGER, TIME -> json.getText();
                    default -> null;
                };
            case VALUE_NUMBER_FLOAT -> kind == Kind.TIME ? json.getText() : null;
            case VALUE_TRUE, VALUE_FALSE -> kind == Kind.FLAG ? json.getBooleanValue() : null;
            default -> null;
        };
    }

    private static Object value(Object found, Kind kind) {
        boolean whole = found instanceof Integer || found instanceof Long;
        return switch (kind) {
            case TEXT, ANY -> found instanceof String ? found : null;
            case NUMBER -> whole ? ((Number) found).longValue() : null;
            case FLAG -> found instanceof Boolean ? found : null;
            case LEVEL, INTEGER -> whole || found instanceof String ? found.toString() : null;
            case TIME -> found instanceof Number || found instanceof String ? found.toString() : null;
        };
    }

    private KvorumException wrongType(String name, Kind kind, String found) {
        return invalid(what + " is invalid. The field \"" + name + "\" must be " + kind.expected + ", got " + found);
    }

    private static String found(JsonToken token) {
        return switch (token) {
            case START_OBJECT -> "an object";
            case START_ARRAY -> "an array";
            case VALUE_NULL -> "null";
            case VALUE_STRING -> "a string";
            case VALUE_NUMBER_INT -> "a number";
            case VALUE_NUMBER_FLOAT -> "a floating-point number";
            default -> token.asString();
        };
    }

    private static KvorumException invalid(String detail) {
        return new KvorumException(FailureCode.INVALID_REQUEST, detail);
    }
}

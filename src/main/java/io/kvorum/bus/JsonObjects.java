package io.kvorum.bus;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.request.RequestFields;
import io.kvorum.runtime.ApplicationJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.EncodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/** Converts between JSON bytes and a Vert.x {@link JsonObject}, and a {@code JsonObject} to the fields of a request. */
public final class JsonObjects {
    private static final JsonFactory JSON = new JsonFactory();

    private JsonObjects() {}

    /**
     * A parser that yields a {@code BigDecimal} for any number that a {@code double} would round, since it may be an
     * amount of money.
     */
    private static final class ExactNumbers extends JsonParserDelegate {
        private final BiPredicate<BigDecimal, BigDecimal> isSame;

        ExactNumbers(JsonParser json, BiPredicate<BigDecimal, BigDecimal> isSame) {
            super(json);
            this.isSame = isSame;
        }

        @Override
        public Number getNumberValue() throws IOException {
            if (currentToken() != JsonToken.VALUE_NUMBER_FLOAT) {
                return super.getNumberValue();
            }
            Double near = getDoubleValue();
            BigDecimal said;
            try {
                said = getDecimalValue();
            } catch (JsonProcessingException | ArithmeticException | NumberFormatException beyondDecimals) {
                return new NumberLiteral(getText());
            }
            return !near.isInfinite() && isSame.test(new BigDecimal(near.toString()), said) ? near : said;
        }
    }

    /**
     * Parses a JSON object with strings of any length and exact numbers. JsonObject's own parser rounds numbers, and
     * rejects strings of more than 20 million characters.
     *
     * @param what names the input in error messages, as in "The answer is not valid UTF-8"
     * @throws RuntimeException if the body is not a JSON object
     */
    public static JsonObject read(String what, byte[] body) {
        return read(what, body, (near, said) -> near.compareTo(said) == 0);
    }

    /**
     * Like {@link #read(String, byte[])}, for an object that will be written as JSON again: 19.90 does not become 19.9.
     */
    public static JsonObject readWithScale(String what, byte[] body) {
        return read(what, body, BigDecimal::equals);
    }

    @SuppressWarnings("unchecked") // the keys of a JSON object are strings
    private static JsonObject read(String what, byte[] body, BiPredicate<BigDecimal, BigDecimal> isSame) {
        try {
            JsonParser json = new ExactNumbers(JsonShape.parser(what, body), isSame);
            return new JsonObject(JacksonCodec.fromParser(json, Map.class));
        } catch (IOException e) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, what + " is not valid JSON: " + e.getMessage());
        }
    }

    /** Writes any part of what {@link #read} has parsed, without rounding its numbers. */
    public static byte[] write(Object parsed) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            write(parsed, json);
        } catch (IOException e) {
            throw new UncheckedIOException("Writing JSON to memory failed", e);
        }
        return bytes.toByteArray();
    }

    private static void write(Object parsed, JsonGenerator json) throws IOException {
        if (parsed instanceof JsonObject object) {
            json.writeStartObject();
            for (Map.Entry<String, Object> member : object) {
                json.writeFieldName(member.getKey());
                write(member.getValue(), json);
            }
            json.writeEndObject();
        } else if (parsed instanceof JsonArray array) {
            json.writeStartArray();
            for (Object item : array) {
                write(item, json);
            }
            json.writeEndArray();
        } else if (parsed instanceof NumberLiteral) {
            json.writeNumber(parsed.toString());
        } else {
            json.writeObject(parsed);
        }
    }

    /**
     * Reads the fields of a client's request about a key. The value may be anything that a JsonObject can hold: text,
     * bytes, or any other JSON, which is read as if it had arrived over HTTP.
     *
     * @throws KvorumException INVALID_REQUEST if the object does not have the given shape
     */
    public static JsonFields fields(JsonObject object, JsonShape shape) {
        Map<String, Object> members = object.getMap();
        Object value = members.get(RequestFields.VALUE.name());
        if (value instanceof String || !members.containsKey(RequestFields.VALUE.name())) {
            return shape.read(members);
        }
        Map<String, Object> others = new HashMap<>(members);
        others.remove(RequestFields.VALUE.name());
        byte[] bytes =
                value instanceof Buffer buffer ? buffer.getBytes() : value instanceof byte[] array ? array : null;
        if (bytes != null && members.get(RequestFields.VALUE_BASE64.name()) == null) {
            others.put(RequestFields.VALUE_BASE64.name(), Base64.getEncoder().encodeToString(bytes));
            return shape.read(others);
        }
        byte[] text = object instanceof DocumentMessage message && message.isUnchanged()
                ? message.document()
                : json(shape, value);
        JsonFields document = JsonShape.readAny(shape.what(), RequestFields.VALUE.name(), text);
        shape.requireKnown(document);
        return shape.read(others).and(document);
    }

    private static byte[] json(JsonShape shape, Object value) {
        try {
            return ApplicationJson.bytes(value);
        } catch (EncodeException e) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST, shape.what() + " contains an unsupported value. " + e.getMessage());
        }
    }
}

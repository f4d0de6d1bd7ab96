package io.kvorum.version;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.kvorum.json.fast.Checksum;
import io.kvorum.json.fast.Utf8;
import java.io.IOException;
import java.util.TreeMap;

/**
 * Helpers for parsing JSON that Kvorum itself wrote, in which the fields have a fixed order. On any deviation the
 * helpers throw an {@link IllegalArgumentException} that says what was expected and what was found. They throw
 * {@link IOException} if the input is not JSON at all.
 */
public final class StrictJson {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private StrictJson() {}

    /** Reads the members of an object, up to its {@link #end}. */
    public interface Members<T> {
        T read(JsonParser json) throws IOException;
    }

    /**
     * Verifies the checksum that ends a JSON object, and parses the object. {@code what} names the object in error
     * messages.
     */
    public static <T> T readSealed(byte[] line, String what, Members<T> members) throws MalformedRecordException {
        if (!Checksum.matches(line, 0, line.length)) {
            throw MalformedRecordException.checksum("the checksum does not match");
        }
        try (JsonParser json = JSON.createParser(line)) {
            expect(json.nextToken(), JsonToken.START_OBJECT);
            return members.read(json);
        } catch (IOException | IllegalArgumentException e) {
            throw MalformedRecordException.content("invalid " + what + ": " + reason(e));
        }
    }

    /** Throws unless the token is the expected one. Null stands for the end of the input. */
    public static void expect(JsonToken found, JsonToken expected) {
        if (found != expected) {
            throw new IllegalArgumentException("expected " + describe(expected) + ", got " + describe(found));
        }
    }

    private static String describe(JsonToken token) {
        if (token == null) {
            return "the end of the line";
        }
        return switch (token) {
            case FIELD_NAME -> "a field name";
            case VALUE_STRING -> "a string";
            case VALUE_NUMBER_INT -> "an integer";
            case VALUE_NUMBER_FLOAT -> "a decimal number";
            default -> "\"" + token.asString() + "\"";
        };
    }

    /** Advances to the next field, which must have this name. */
    public static void field(JsonParser json, String name) throws IOException {
        json.nextToken();
        requireField(json, name);
    }

    private static void requireField(JsonParser json, String name) throws IOException {
        expect(json.currentToken(), JsonToken.FIELD_NAME);
        if (!json.currentName().equals(name)) {
            throw new IllegalArgumentException(
                    "expected the field \"" + name + "\", got \"" + json.currentName() + "\"");
        }
    }

    /** Reads the next field, which must be a string with this name. */
    public static String textField(JsonParser json, String name) throws IOException {
        field(json, name);
        return text(json);
    }

    /**
     * Reads the next token as a string. Rejects escapes that UTF-8 cannot encode, because the string could never be
     * written again.
     */
    static String text(JsonParser json) throws IOException {
        expect(json.nextToken(), JsonToken.VALUE_STRING);
        return Utf8.requireEncodable(json.getText());
    }

    /** Reads the next field, which must be an integer with this name. */
    public static long numberField(JsonParser json, String name) throws IOException {
        field(json, name);
        return number(json);
    }

    /** Reads the next token as an integer. */
    static long number(JsonParser json) throws IOException {
        expect(json.nextToken(), JsonToken.VALUE_NUMBER_INT);
        return json.getLongValue();
    }

    /** Reads the next field, which must be a vector clock with this name. */
    static VectorClock clockField(JsonParser json, String name) throws IOException {
        field(json, name);
        expect(json.nextToken(), JsonToken.START_OBJECT);
        TreeMap<String, Long> counters = new TreeMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String actor = Utf8.requireEncodable(json.currentName());
            counters.put(actor, number(json));
        }
        expect(json.currentToken(), JsonToken.END_OBJECT);
        return VectorClock.of(counters);
    }

    /** Reads the checksum field, which the caller has verified, and the end of the line. */
    public static void end(JsonParser json) throws IOException {
        field(json, RecordFields.CHECKSUM);
        endAfterName(json);
    }

    /** Like {@link #end}, for a parser that has already advanced to the last field. */
    public static void endHere(JsonParser json) throws IOException {
        requireField(json, RecordFields.CHECKSUM);
        endAfterName(json);
    }

    /** Like {@link #end}, for a caller that has already read and checked the name of the checksum field. */
    static void endAfterName(JsonParser json) throws IOException {
        text(json);
        expect(json.nextToken(), JsonToken.END_OBJECT);
        expect(json.nextToken(), null);
    }

    /** The first line of the exception's message, without the location that the parser appends. */
    public static String reason(Exception e) {
        String message =
                String.valueOf(e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage());
        int end = message.indexOf('\n');
        return end < 0 ? message : message.substring(0, end);
    }
}

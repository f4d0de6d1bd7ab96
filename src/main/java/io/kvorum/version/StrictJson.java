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
 * Reads JSON that Kvorum itself wrote, where every field has its place: anything else is refused with what was expected
 * and what was found. Each method throws {@link IllegalArgumentException} for that, and {@link IOException} where the
 * bytes are no JSON at all.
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

    /** Reads an object that a checksum closes; {@code what} names it in the refusal. */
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

    /** Refuses a token other than the expected one; null stands for the end of the input. */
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

    /** Moves to the field of this name. */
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

    /** The text of the next field, which has this name. */
    public static String textField(JsonParser json, String name) throws IOException {
        field(json, name);
        return text(json);
    }

    /** The next token, a text. An escape can spell what UTF-8 cannot carry; that could never be written again. */
    static String text(JsonParser json) throws IOException {
        expect(json.nextToken(), JsonToken.VALUE_STRING);
        return Utf8.requireEncodable(json.getText());
    }

    /** The whole number of the next field, which has this name. */
    public static long numberField(JsonParser json, String name) throws IOException {
        field(json, name);
        return number(json);
    }

    /** The next token, a whole number. */
    static long number(JsonParser json) throws IOException {
        expect(json.nextToken(), JsonToken.VALUE_NUMBER_INT);
        return json.getLongValue();
    }

    /** The clock in the next field, which has this name. */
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

    /** The same when the parser has moved to the last field already. */
    public static void endHere(JsonParser json) throws IOException {
        requireField(json, RecordFields.CHECKSUM);
        endAfterName(json);
    }

    /** The same when the name of the checksum field has been read. */
    static void endAfterName(JsonParser json) throws IOException {
        text(json);
        expect(json.nextToken(), JsonToken.END_OBJECT);
        expect(json.nextToken(), null);
    }

    /** What was wrong, on one line and without the parser's idea of where. */
    public static String reason(Exception e) {
        String message =
                String.valueOf(e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage());
        int end = message.indexOf('\n');
        return end < 0 ? message : message.substring(0, end);
    }
}

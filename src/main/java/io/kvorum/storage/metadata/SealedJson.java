package io.kvorum.storage.metadata;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.kvorum.json.fast.ByteScan;
import io.kvorum.json.fast.Checksum;
import io.kvorum.json.fast.Utf8;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A flat JSON object of strings and numbers on one line, ending in a {@link Checksum}. Every stored line that is not a
 * record has this format.
 */
public final class SealedJson {
    private static final JsonFactory JSON = new JsonFactory();
    private static final String CHECKSUM = "checksum";

    private final Map<String, Object> fields = new LinkedHashMap<>();

    public SealedJson put(String name, String text) {
        fields.put(name, text);
        return this;
    }

    public SealedJson put(String name, long number) {
        fields.put(name, number);
        return this;
    }

    public boolean has(String name) {
        return fields.containsKey(name);
    }

    /**
     * Returns a string field.
     *
     * @throws MalformedRecordException if there is no such string field
     */
    public String text(String name) throws MalformedRecordException {
        if (fields.get(name) instanceof String text) {
            return text;
        }
        throw MalformedRecordException.content("the string field \"" + name + "\" is missing");
    }

    /**
     * Returns an integer field.
     *
     * @throws MalformedRecordException if there is no such integer field, or its value is negative
     */
    public long number(String name) throws MalformedRecordException {
        if (fields.get(name) instanceof Long number && number >= 0) {
            return number;
        }
        throw MalformedRecordException.content("the numeric field \"" + name + "\" is missing");
    }

    /** Encodes the line, without a newline. */
    public byte[] seal() {
        byte[] plain = plainOrNull();
        return plain != null ? plain : generated();
    }

    /**
     * The fast path of {@link #seal}, which returns null if a string needs escaping. Speed matters because every batch
     * of the log ends in such a line.
     */
    private byte[] plainOrNull() {
        StringBuilder json = new StringBuilder(128).append('{');
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            json.append(json.length() == 1 ? "\"" : ",\"")
                    .append(field.getKey())
                    .append("\":");
            if (field.getValue() instanceof Long number) {
                json.append(number.longValue());
            } else {
                json.append('"').append(field.getValue()).append('"');
            }
            if (!isPlain(field.getKey()) || (field.getValue() instanceof String text && !isPlain(text))) {
                return null;
            }
        }
        byte[] open = json.toString().getBytes(StandardCharsets.US_ASCII);
        return Checksum.seal(open, open.length);
    }

    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (!ByteScan.isPlain(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    /** The general path of {@link #seal}, which handles any string. */
    byte[] generated() {
        try (ByteArrayBuilder bytes = new ByteArrayBuilder(128)) {
            try (JsonGenerator json = JSON.createGenerator(bytes)) {
                json.disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);
                json.writeStartObject();
                for (Map.Entry<String, Object> field : fields.entrySet()) {
                    json.writeFieldName(field.getKey());
                    if (field.getValue() instanceof Long number) {
                        json.writeNumber(number);
                    } else {
                        json.writeString((String) field.getValue());
                    }
                }
            }
            byte[] open = bytes.toByteArray();
            return Checksum.seal(open, open.length);
        } catch (IOException e) {
            throw new UncheckedIOException("Writing JSON to memory failed", e);
        }
    }

    /**
     * Parses a line that {@link #seal} wrote.
     *
     * @throws MalformedRecordException if the checksum does not match or the line has another format
     */
    public static SealedJson parse(byte[] line) throws MalformedRecordException {
        if (!Checksum.matches(line, 0, line.length)) {
            throw MalformedRecordException.checksum("the checksum does not match");
        }
        SealedJson parsed = new SealedJson();
        try (JsonParser json = JSON.createParser(line)) {
            json.nextToken();
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String name = Utf8.requireEncodable(json.currentName());
                JsonToken value = json.nextToken();
                if (value == JsonToken.VALUE_NUMBER_INT) {
                    parsed.put(name, json.getLongValue());
                } else if (value == JsonToken.VALUE_STRING) {
                    parsed.put(name, Utf8.requireEncodable(json.getText()));
                } else {
                    throw MalformedRecordException.content("\"" + name + "\" is neither a string nor a number");
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            throw MalformedRecordException.content("the content is not valid JSON");
        }
        parsed.fields.remove(CHECKSUM);
        // Encoding the fields again detects a duplicate field, and any text before or after the object.
        if (!Arrays.equals(parsed.seal(), line)) {
            throw MalformedRecordException.content("the JSON is not in canonical form");
        }
        return parsed;
    }
}

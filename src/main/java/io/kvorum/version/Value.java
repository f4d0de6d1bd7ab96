package io.kvorum.version;

import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.fast.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/**
 * A value that a client stored: raw bytes with their content type, text, or a JSON document. A JSON string counts as
 * text, not as a document.
 *
 * @param bytes the content; shared, and never modified after construction
 * @param contentType the type given with raw bytes, or null for a value from a JSON body
 * @param isJson whether the bytes are a JSON document, exactly as the client formatted it
 */
@SuppressWarnings("ArrayRecordComponent") // equality is defined below
public record Value(byte[] bytes, String contentType, boolean isJson) {
    private static final String DOCUMENT = "document";

    public Value {
        Objects.requireNonNull(bytes, "bytes");
    }

    /** Raw bytes or text, as opposed to a JSON document. */
    public Value(byte[] bytes, String contentType) {
        this(bytes, contentType, false);
    }

    /**
     * A text value, as from a JSON body.
     *
     * @throws IllegalArgumentException if the text has an unpaired surrogate, which UTF-8 cannot encode
     */
    public static Value text(String text) {
        try {
            return new Value(Utf8.requireEncodable(text).getBytes(StandardCharsets.UTF_8), null);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("The text has an unpaired surrogate and is not valid Unicode", e);
        }
    }

    /**
     * A JSON document, or the text of a JSON string.
     *
     * @param json for example {@code {"colour":"green"}}; its formatting is preserved
     * @throws IllegalArgumentException unless the input is exactly one JSON value
     */
    public static Value json(String json) {
        try {
            return of(JsonShape.readAny("The document", DOCUMENT, text(json).bytes()), DOCUMENT);
        } catch (KvorumException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * The value in a field that may hold any JSON: text for a string, and otherwise a document.
     *
     * @throws IllegalArgumentException if the text has an unpaired surrogate
     */
    public static Value of(JsonFields fields, String member) {
        byte[] document = fields.document(member);
        return document == null ? new Value(fields.utf8(member), null) : new Value(document, null, true);
    }

    /** The value as text, or null if its bytes are not valid UTF-8. For a document, this is its JSON. */
    public String asText() {
        return Utf8.decodeOrNull(bytes);
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Value other
                && Arrays.equals(bytes, other.bytes)
                && Objects.equals(contentType, other.contentType)
                && isJson == other.isJson;
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(bytes) + Objects.hashCode(contentType);
    }

    @Override
    public String toString() {
        String text = asText();
        return isJson ? text : text != null ? '"' + text + '"' : bytes.length + " bytes";
    }
}

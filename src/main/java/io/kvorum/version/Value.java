package io.kvorum.version;

import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.fast.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/**
 * What a user stored: bytes with the content type they came with, text, or a JSON document. A JSON string is no document but the
 * text that it says.
 *
 * @param bytes the value; shared, never modified after construction
 * @param contentType the type given with raw bytes, or null for the text of a JSON body
 * @param isJson whether the bytes are a JSON document, spelt as it came
 */
@SuppressWarnings("ArrayRecordComponent") // equality is defined below
public record Value(byte[] bytes, String contentType, boolean isJson) {
    private static final String DOCUMENT = "document";

    public Value {
        Objects.requireNonNull(bytes, "bytes");
    }

    /** Bytes or text. */
    public Value(byte[] bytes, String contentType) {
        this(bytes, contentType, false);
    }

    /**
     * The text of a JSON body.
     *
     * @throws IllegalArgumentException when the text has an unpaired surrogate, which no UTF-8 can carry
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
     * @param json for example {@code {"colour":"green"}}; kept as it is spelt
     * @throws IllegalArgumentException when it is not exactly one JSON value
     */
    public static Value json(String json) {
        try {
            return of(JsonShape.readAny("The document", DOCUMENT, text(json).bytes()), DOCUMENT);
        } catch (KvorumException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * The text or document that a member holds which may be any JSON.
     *
     * @throws IllegalArgumentException when its text has an unpaired surrogate
     */
    public static Value of(JsonFields fields, String member) {
        byte[] document = fields.document(member);
        return document == null ? new Value(fields.utf8(member), null) : new Value(document, null, true);
    }

    /** The value as text when its bytes are valid UTF-8, else null; of a document its JSON. */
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

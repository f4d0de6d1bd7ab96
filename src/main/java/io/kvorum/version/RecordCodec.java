package io.kvorum.version;

import static io.kvorum.version.StrictJson.expect;
import static io.kvorum.version.StrictJson.field;
import static io.kvorum.version.StrictJson.textField;

import com.fasterxml.jackson.core.Base64Variants;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.kvorum.json.fast.Checksum;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The encoding of a record as one line of JSON, which is the same in the log, on the wire and in snapshots:
 * <pre>{"key":"hello","siblings":[{"dot":["node1@5f0c2a9be1d34c77",17],"timestamp":"1763846033123.00000","value":"world"}],
 * "context":{"node1@5f0c2a9be1d34c77":17},"checksum":"1c291ca3"}</pre>
 *
 * <p>A value that is valid UTF-8 is stored in {@code value}, and any other in {@code base64}. A tombstone has
 * {@code "tombstone":true} instead. {@code type} is the content type that the value was written with, and is absent for
 * text from a JSON body. A sibling's {@link Attributes} come last in the sibling, and the key's come after the context.
 * {@link RecordFields} lists all fields in order.
 *
 * <p>The encoding is canonical, so replicas that agree hold identical bytes. Thread-safe.
 */
public final class RecordCodec {
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    // Sizes are limited where bytes enter the node, so the parser needs no second limit.
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNestingDepth(8)
                    .build())
            .build();

    private RecordCodec() {}

    /** Encodes a record as a line with a checksum and without a newline. */
    public static byte[] encode(String key, Versioned versioned) {
        return FastLineWriter.encode(key, versioned);
    }

    /**
     * Decodes a line, and verifies both its checksum and that it is canonical. The latter matters because the line is
     * stored and forwarded as it arrived, and because the log and snapshots recognize a record by its first bytes.
     *
     * @param line without its newline; the record keeps the array, so the caller must not modify it afterwards
     * @throws MalformedRecordException if the checksum fails, or the line is not a record in canonical form
     */
    public static Record decode(byte[] line) throws MalformedRecordException {
        return decode(line, true);
    }

    /**
     * Decodes a line that this node has encoded or decoded before. The checksum then suffices to prove that the line is
     * canonical.
     */
    public static Record decodeAgain(byte[] line) throws MalformedRecordException {
        return decode(line, false);
    }

    private static Record decode(byte[] line, boolean checkSpelling) throws MalformedRecordException {
        if (!Checksum.matches(line, 0, line.length)) {
            throw MalformedRecordException.checksum("checksum mismatch in a " + line.length + "-byte record");
        }
        Record plain = FastLine.recordOrNull(line);
        if (plain != null) {
            return plain;
        }
        Record record = parse(line);
        if (!checkSpelling) {
            return record;
        }
        if (!Arrays.equals(encode(record.key(), record.versioned()), line)) {
            throw MalformedRecordException.content("invalid record (the JSON is not in canonical form)");
        }
        return record;
    }

    /** The slow path, which parses any record, canonical or not. */
    static Record parse(byte[] line) throws MalformedRecordException {
        try (JsonParser json = JSON.createParser(line)) {
            expect(json.nextToken(), JsonToken.START_OBJECT);
            String key = textField(json, RecordFields.KEY);
            field(json, RecordFields.SIBLINGS);
            expect(json.nextToken(), JsonToken.START_ARRAY);
            List<Sibling> siblings = new ArrayList<>(1);
            while (json.nextToken() != JsonToken.END_ARRAY) {
                siblings.add(readSibling(json));
            }
            VectorClock context = StrictJson.clockField(json, RecordFields.CONTEXT);
            json.nextToken();
            Attributes attributes = attributes(json);
            expect(json.currentToken(), JsonToken.FIELD_NAME);
            StrictJson.endAfterName(json);
            return new Record(key, Versioned.of(context, siblings, attributes), line);
        } catch (IOException | IllegalArgumentException e) {
            throw MalformedRecordException.content("invalid record (" + StrictJson.reason(e) + ")");
        }
    }

    private static Sibling readSibling(JsonParser json) throws IOException {
        expect(json.currentToken(), JsonToken.START_OBJECT);
        field(json, RecordFields.DOT);
        expect(json.nextToken(), JsonToken.START_ARRAY);
        Dot dot = new Dot(StrictJson.text(json), StrictJson.number(json));
        expect(json.nextToken(), JsonToken.END_ARRAY);
        HybridTimestamp timestamp = HybridTimestamp.parse(textField(json, RecordFields.TIMESTAMP));
        expect(json.nextToken(), JsonToken.FIELD_NAME);
        String kind = json.currentName();
        json.nextToken();
        byte[] bytes =
                switch (kind) {
                    case RecordFields.TOMBSTONE -> {
                        expect(json.currentToken(), JsonToken.VALUE_TRUE);
                        yield null;
                    }
                    case RecordFields.VALUE -> {
                        expect(json.currentToken(), JsonToken.VALUE_STRING);
                        yield Value.text(json.getText()).bytes();
                    }
                    case RecordFields.BASE64 -> {
                        expect(json.currentToken(), JsonToken.VALUE_STRING);
                        yield json.getBinaryValue(Base64Variants.MIME_NO_LINEFEEDS);
                    }
                    default ->
                        throw new IllegalArgumentException("expected value, base64 or tombstone, got \"" + kind + "\"");
                };
        String type = null;
        if (json.nextToken() == JsonToken.FIELD_NAME
                && bytes != null
                && json.currentName().equals(RecordFields.TYPE)) {
            type = StrictJson.text(json);
            json.nextToken();
        }
        Attributes attributes = attributes(json);
        expect(json.currentToken(), JsonToken.END_OBJECT);
        return new Sibling(dot, timestamp, bytes == null ? null : new Value(bytes, type), attributes);
    }

    /** Reads attributes from the current field up to the end of the object or its checksum. */
    private static Attributes attributes(JsonParser json) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        while (json.currentToken() == JsonToken.FIELD_NAME
                && !json.currentName().equals(RecordFields.CHECKSUM)) {
            texts.put(json.currentName(), StrictJson.text(json));
            json.nextToken();
        }
        return Attributes.of(texts);
    }
}

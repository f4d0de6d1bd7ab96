package io.kvorum.version;

import com.fasterxml.jackson.core.Base64Variants;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.kvorum.json.fast.Checksum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The line of a record by Jackson alone, as released builds write and check every line that is not plain ASCII. */
public final class JacksonLines {
    private static final JsonFactory JSON = new JsonFactory();

    private JacksonLines() {}

    /** Null unless the line is the one encoding of a record. */
    public static Record readOrNull(byte[] line) {
        try {
            Record record = RecordCodec.parse(line);
            return Arrays.equals(write(record.key(), record.versioned()), line) ? record : null;
        } catch (MalformedRecordException refused) {
            return null;
        }
    }

    public static byte[] write(String key, Versioned versioned) {
        try (ByteArrayBuilder bytes = new ByteArrayBuilder(256)) {
            try (JsonGenerator json = JSON.createGenerator(bytes)) {
                json.disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);
                json.writeStartObject();
                json.writeStringField(RecordFields.KEY, key);
                json.writeArrayFieldStart(RecordFields.SIBLINGS);
                for (Sibling sibling : versioned.siblings()) {
                    writeSibling(json, sibling);
                }
                json.writeEndArray();
                json.writeObjectFieldStart(RecordFields.CONTEXT);
                VectorClock context = versioned.context();
                for (int i = 0; i < context.size(); i++) {
                    json.writeNumberField(context.actor(i), context.counter(i));
                }
                json.writeEndObject();
                json.writeRaw(versioned.attributes().toString());
            }
            byte[] open = bytes.toByteArray();
            return Checksum.seal(open, open.length);
        } catch (IOException e) {
            throw new UncheckedIOException("Writing JSON to memory failed", e);
        }
    }

    private static void writeSibling(JsonGenerator json, Sibling sibling) throws IOException {
        json.writeStartObject();
        json.writeArrayFieldStart(RecordFields.DOT);
        json.writeString(sibling.dot().actor());
        json.writeNumber(sibling.dot().counter());
        json.writeEndArray();
        json.writeStringField(RecordFields.TIMESTAMP, sibling.timestamp().toString());
        if (sibling.isTombstone()) {
            json.writeBooleanField(RecordFields.TOMBSTONE, true);
        } else {
            byte[] value = sibling.value().bytes();
            if (Arrays.equals(new String(value, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8), value)) {
                json.writeFieldName(RecordFields.VALUE);
                json.writeUTF8String(value, 0, value.length);
            } else {
                json.writeFieldName(RecordFields.BASE64);
                json.writeBinary(Base64Variants.MIME_NO_LINEFEEDS, value, 0, value.length);
            }
            if (sibling.value().contentType() != null) {
                json.writeStringField(RecordFields.TYPE, sibling.value().contentType());
            }
        }
        json.writeRaw(sibling.attributes().toString());
        json.writeEndObject();
    }
}

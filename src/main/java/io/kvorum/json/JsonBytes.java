package io.kvorum.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.json.fast.Checksum;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes a JSON object to memory. Clients' values go through {@code FastJson} instead, which need not decode them. */
public final class JsonBytes {
    private static final JsonFactory JSON = new JsonFactory();

    private JsonBytes() {}

    /** Writes the members between the object's braces. */
    public interface Members {
        void write(JsonGenerator json) throws IOException;
    }

    /** An object without clients' values. */
    public static byte[] object(Members members) {
        return bytes(members, false);
    }

    /** An object without clients' values, closed by a {@link Checksum}. */
    public static byte[] sealed(Members members) {
        byte[] closed = object(members);
        return Checksum.seal(closed, closed.length - 1);
    }

    /**
     * An object without clients' values, followed by a newline, so that a terminal's prompt starts on a line of its
     * own.
     */
    public static byte[] line(Members members) {
        return bytes(members, true);
    }

    private static byte[] bytes(Members members, boolean line) {
        try (ExactBytes bytes = new ExactBytes()) {
            try (JsonGenerator json = JSON.createGenerator(bytes)) {
                json.writeStartObject();
                members.write(json);
                json.writeEndObject();
                if (line) {
                    json.writeRaw('\n');
                }
            }
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException("Writing JSON to memory failed", e);
        }
    }
}

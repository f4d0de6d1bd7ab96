package io.kvorum.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.KeysResponse;
import io.kvorum.request.Directory;
import io.kvorum.request.ListedValue;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RingMembers;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.version.Expiry;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The wire format of a listing of the keys that one node holds. In the request, {@code after} is optional:
 * <pre>{"prefix":"user:","after":"user:42","maxKeys":100,"maxBytes":1048576}</pre>
 *
 * <p>A request for a directory also has {@code "directory":"user:","delimiter":":"}. A node that does not know these
 * fields refuses it.
 *
 * <p>In the response, a value has {@code type} if it was stored with a content type, and {@code expires} if it expires:
 * <pre>{"upTo":"user:99","among":["node1","node2"],"keys":[{"key":"user:43","dots":-12345,"values":[{"timestamp":123,"bytes":5}]}]}</pre>
 *
 * <p>{@code upTo} is absent if there are no more keys. {@code among} and {@code ranges} are absent if the node holds
 * all its key ranges (see {@link KeysResponse}). Other versions may add fields to the response, so the decoder ignores
 * unknown ones.
 */
public final class KeysCodec {
    /** The maximum size of a request: enough for four of the longest keys, with every character escaped. */
    static final int MAX_BYTES = 32 * 1024;

    private static final JsonShape REQUEST = new JsonShape(
            "The body",
            "{\"prefix\": \"…\", \"after\": \"…\", \"maxKeys\": …, \"maxBytes\": …}",
            Map.of(
                    "prefix",
                    Kind.TEXT,
                    "after",
                    Kind.TEXT,
                    "maxKeys",
                    Kind.NUMBER,
                    "maxBytes",
                    Kind.NUMBER,
                    "directory",
                    Kind.TEXT,
                    "delimiter",
                    Kind.TEXT));

    private KeysCodec() {}

    public static byte[] encodeRequest(KeysRequest request) {
        return JsonBytes.object(json -> {
            json.writeStringField("prefix", request.prefix());
            if (request.after() != null) {
                json.writeStringField("after", request.after());
            }
            json.writeNumberField("maxKeys", request.maxKeys());
            json.writeNumberField("maxBytes", request.maxBytes());
            if (request.directory() != null) {
                json.writeStringField("directory", request.directory().prefix());
                json.writeStringField("delimiter", request.directory().delimiter());
            }
        });
    }

    /**
     * Decodes a request body.
     *
     * @throws KvorumException INVALID_REQUEST if the body is malformed
     */
    public static KeysRequest decodeRequest(byte[] body) {
        JsonFields fields = REQUEST.read(body);
        if (!fields.has("prefix")
                || !fields.has("maxKeys")
                || !fields.has("maxBytes")
                || fields.has("directory") != fields.has("delimiter")
                || "".equals(fields.text("delimiter"))
                || fields.number("maxKeys") < 1) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST, REQUEST.what() + " must look like " + REQUEST.example());
        }
        return new KeysRequest(
                fields.text("prefix"),
                fields.text("after"),
                (int) Math.min(Integer.MAX_VALUE, fields.number("maxKeys")),
                fields.number("maxBytes"),
                fields.has("delimiter") ? new Directory(fields.text("directory"), fields.text("delimiter")) : null);
    }

    public static byte[] encodeAnswer(KeysResponse held) {
        return JsonBytes.object(json -> {
            if (held.page().upTo() != null) {
                json.writeStringField("upTo", held.page().upTo());
            }
            if (held.ranges() != null) {
                json.writeStringField("ranges", held.ranges().toString());
            }
            if (held.among() != null) {
                json.writeArrayFieldStart("among");
                for (String node : held.among().ids()) {
                    json.writeString(node);
                }
                json.writeEndArray();
            }
            json.writeArrayFieldStart("keys");
            for (ListedKey key : held.page().keys()) {
                write(json, key);
            }
            json.writeEndArray();
        });
    }

    private static void write(JsonGenerator json, ListedKey key) throws IOException {
        json.writeStartObject();
        json.writeStringField("key", key.key());
        json.writeNumberField("dots", key.dots());
        json.writeArrayFieldStart("values");
        for (ListedValue value : key.values()) {
            json.writeStartObject();
            json.writeNumberField("timestamp", value.timestamp().packed());
            json.writeNumberField("bytes", value.bytes());
            if (value.contentType() != null) {
                json.writeStringField("type", value.contentType());
            }
            if (value.expiresMillis() != Expiry.NEVER_MILLIS) {
                json.writeNumberField("expires", value.expiresMillis());
            }
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /**
     * Decodes a response but for its keys, which nodes send each other in the form of {@link PackedKeysCodec}.
     *
     * @throws MalformedRecordException if the body is malformed
     */
    public static KeysResponse decodeHead(byte[] body) throws MalformedRecordException {
        try (JsonParser json = JsonShape.parser("The response", body)) {
            require(json.nextToken() == JsonToken.START_OBJECT);
            String upTo = null;
            RingMembers among = null;
            KeyRanges ranges = null;
            while (json.nextToken() != JsonToken.END_OBJECT) {
                String member = json.currentName();
                json.nextToken();
                switch (member) {
                    case "upTo" -> upTo = text(json);
                    case "among" -> among = new RingMembers(texts(json));
                    case "ranges" -> ranges = KeyRanges.parse(text(json));
                    default -> json.skipChildren();
                }
            }
            return new KeysResponse(new ListedPage(List.of(), upTo), among, ranges);
        } catch (IOException | KvorumException | IllegalArgumentException e) {
            throw MalformedRecordException.content(e.getMessage());
        }
    }

    private static List<String> texts(JsonParser json) throws IOException, MalformedRecordException {
        require(json.currentToken() == JsonToken.START_ARRAY);
        List<String> texts = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            texts.add(text(json));
        }
        return texts;
    }

    private static String text(JsonParser json) throws IOException, MalformedRecordException {
        require(json.currentToken() == JsonToken.VALUE_STRING);
        return json.getText();
    }

    private static void require(boolean isAsExpected) throws MalformedRecordException {
        if (!isAsExpected) {
            throw MalformedRecordException.content("expected a list of keys");
        }
    }
}

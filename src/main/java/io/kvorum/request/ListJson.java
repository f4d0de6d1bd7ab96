package io.kvorum.request;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.JsonLines;
import io.kvorum.json.fast.FastJson;
import io.kvorum.version.Value;
import java.io.IOException;
import java.util.function.BiConsumer;

/**
 * Answers to lists as JSON, the same over HTTP and the event bus:
 *
 * <pre>{"keys":[{"key","timestamp","bytes",["contentType"],["value" | "valueBase64"],["expires"]},…],["prefixes"],["next"]}   or   {"count"}</pre>
 *
 * <p>A key with several siblings has them in {@code siblings}, as in {@link AnswerJson}, and {@code bytes} is the length of all.
 * Both forms have {@code "incomplete":true} when some keys had too few replicas.
 */
public final class ListJson {
    private static final String INCOMPLETE = "incomplete";

    /** The size of a typical entry without its key and value. */
    private static final int ENVELOPE = 128;

    private ListJson() {}

    /**
     * Encodes a page.
     *
     * @param hasDelimiter whether the listing has a delimiter, in which case {@code prefixes} is included even if empty
     */
    public static byte[] page(ListAnswer page, boolean hasDelimiter) {
        int room = ENVELOPE;
        for (ListEntry entry : page.entries()) {
            room += room(entry);
        }
        FastJson json = new FastJson(room);
        json.put('{');
        json.putName("keys");
        json.put('[');
        for (ListEntry entry : page.entries()) {
            if (!entry.isPrefix()) {
                json.putComma();
                putOpen(json, entry, ValueJson::putInAnswer);
                json.put('}');
            }
        }
        json.put(']');
        if (hasDelimiter) {
            putPrefixes(json, page);
        }
        if (page.next() != null) {
            json.putMember("next", page.next());
        }
        if (page.incomplete()) {
            json.putMember(INCOMPLETE, true);
        }
        return AnswerJson.endLine(json);
    }

    private static void putPrefixes(FastJson json, ListAnswer page) {
        json.putName("prefixes");
        json.put('[');
        for (ListEntry entry : page.entries()) {
            if (entry.isPrefix()) {
                json.putComma();
                json.put('"');
                json.putText(entry.key());
                json.put('"');
            }
        }
        json.put(']');
    }

    /** One key, or {@code {"prefix"}}, as a line of its own. */
    public static byte[] line(ListEntry entry) {
        if (entry.isPrefix()) {
            return JsonLines.inOneLine(JsonBytes.line(json -> json.writeStringField("prefix", entry.key())));
        }
        return line(entry, null);
    }

    /** One key as a line of its own, with the member {@code etag} unless that is null. */
    static byte[] line(ListEntry entry, String etag) {
        FastJson json = new FastJson(room(entry));
        putOpen(json, entry, ValueJson::putInAnswer);
        if (etag != null) {
            json.putMember("etag", etag);
        }
        return JsonLines.inOneLine(AnswerJson.endLine(json));
    }

    /** Encodes the response to a count. */
    public static byte[] count(long keys, boolean incomplete) {
        return JsonBytes.line(json -> {
            json.writeNumberField("count", keys);
            mark(json, incomplete);
        });
    }

    /** The line that marks a streamed listing as incomplete, because some keys had too few replicas. */
    public static byte[] incompleteLine() {
        return JsonBytes.line(json -> mark(json, true));
    }

    private static void mark(JsonGenerator json, boolean incomplete) throws IOException {
        if (incomplete) {
            json.writeBooleanField(INCOMPLETE, true);
        }
    }

    static int room(ListEntry entry) {
        return ENVELOPE
                + entry.key().length()
                + (entry.versioned() == null ? 0 : FastJson.capacityFor(entry.valueBytes()));
    }

    /** Writes the entry's object without its closing brace. */
    static void putOpen(FastJson json, ListEntry entry, BiConsumer<FastJson, Value> putValue) {
        AnswerJson.putKey(json, entry.key());
        if (entry.values().size() == 1) {
            ListedValue only = entry.values().get(0);
            AnswerJson.putTimestamp(json, only.timestamp());
            json.putMember("bytes", only.bytes());
            if (entry.versioned() != null) {
                putValue.accept(json, AnswerJson.onlyValue(entry.versioned()).value());
            } else {
                ValueJson.putType(json, only.contentType());
            }
            AnswerJson.putExpires(json, only.expiresMillis());
            return;
        }
        json.putMember("bytes", entry.valueBytes());
        if (entry.versioned() != null) {
            AnswerJson.putSiblings(json, entry.versioned().siblings(), putValue);
        } else {
            putSiblings(json, entry);
        }
    }

    private static void putSiblings(FastJson json, ListEntry entry) {
        json.putName("siblings");
        json.put('[');
        for (ListedValue shown : entry.values()) {
            json.putComma();
            json.put('{');
            json.putMember("timestamp", shown.timestamp());
            json.putMember("bytes", shown.bytes());
            ValueJson.putType(json, shown.contentType());
            AnswerJson.putExpires(json, shown.expiresMillis());
            json.put('}');
        }
        json.put(']');
    }
}

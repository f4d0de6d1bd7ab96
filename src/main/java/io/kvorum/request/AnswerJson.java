package io.kvorum.request;

import com.fasterxml.jackson.core.Base64Variants;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.Utf8;
import io.kvorum.version.Expiry;
import io.kvorum.version.ExpiryText;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Answers to reads and writes as JSON, the same over HTTP and the event bus:
 *
 * <pre>{"key","value" | "valueBase64",["contentType"],["expires"],"clock":{actor:n},"timestamp","context","replicas":{"n","required",
 * "asked","answered" | "acked","answeredBy" | "ackedBy","strict"}}</pre>
 *
 * <p>The event bus and batches have no headers, so there an answer about one value has the member {@code etag} too.
 *
 * <p>A context covers all siblings of the key, so an answer that hands one out shows them all, in {@code siblings}
 * instead of {@code value}: a client that never saw a sibling must not replace it unawares.
 */
public final class AnswerJson {
    // Names in the bytes that they are written as; looking at each letter every time would cost more than the numbers.
    private static final SerializedString KEY = new SerializedString("key");
    private static final SerializedString VALUE = new SerializedString("value");
    private static final SerializedString VALUE_BASE64 = new SerializedString("valueBase64");
    private static final SerializedString CONTENT_TYPE = new SerializedString("contentType");
    private static final SerializedString EXPIRES = new SerializedString("expires");
    private static final SerializedString CLOCK = new SerializedString("clock");
    private static final SerializedString TIMESTAMP = new SerializedString("timestamp");
    private static final SerializedString CONTEXT = new SerializedString("context");
    private static final SerializedString ETAG = new SerializedString("etag");
    private static final SerializedString REPLICAS = new SerializedString("replicas");
    private static final SerializedString N = new SerializedString("n");
    private static final SerializedString REQUIRED = new SerializedString("required");
    private static final SerializedString ASKED = new SerializedString("asked");
    private static final SerializedString ANSWERED = new SerializedString("answered");
    private static final SerializedString ACKED = new SerializedString("acked");
    private static final SerializedString ANSWERED_BY = new SerializedString("answeredBy");
    private static final SerializedString ACKED_BY = new SerializedString("ackedBy");
    private static final SerializedString STRICT = new SerializedString("strict");

    /** What answers rest on is mostly the same, and a third of an answer. */
    private static final Map<Shown, SerializedString> EVIDENCE = new ConcurrentHashMap<>();

    private static final int MOST_EVIDENCE = 1_000;

    private record Shown(Evidence evidence, SerializedString count, SerializedString nodes) {
        /** The same, whatever becomes of the list in it. */
        Shown kept() {
            List<String> kept = List.copyOf(evidence.nodes());
            return new Shown(
                    new Evidence(evidence.n(), evidence.required(), evidence.asked(), kept, evidence.strict()),
                    count,
                    nodes);
        }
    }

    private AnswerJson() {}

    /** Whether the key has a value. */
    public static boolean isFound(ReadAnswer answer) {
        for (Sibling sibling : answer.versioned().siblings()) {
            if (!sibling.isTombstone()) {
                return true;
            }
        }
        return false;
    }

    /** The only value of the key, or null when it has none or several. */
    public static Sibling onlyValue(Versioned versioned) {
        Sibling only = null;
        for (Sibling sibling : versioned.siblings()) {
            if (!sibling.isTombstone()) {
                if (only != null) {
                    return null;
                }
                only = sibling;
            }
        }
        return only;
    }

    /** The ETag of the key's only value, or null when it has none or several. */
    public static String etagOrNull(Versioned versioned) {
        Sibling only = onlyValue(versioned);
        return only == null ? null : ETags.of(only);
    }

    /**
     * A key that has a value, or several.
     *
     * @param context the token of the answer's state
     */
    public static byte[] found(ReadAnswer answer, String context) {
        return found(answer, context, null);
    }

    /** As {@link #found}, with the member {@code etag}. */
    public static byte[] foundWithETag(ReadAnswer answer, String context) {
        return found(answer, context, etagOrNull(answer.versioned()));
    }

    private static byte[] found(ReadAnswer answer, String context, String etag) {
        Versioned state = answer.versioned();
        byte[] evidence = shown(answer.evidence(), ANSWERED, ANSWERED_BY).asUnquotedUTF8();
        byte[] plain = PlainAnswer.lineOrNull(answer.key(), state, true, state.maxTimestamp(), context, etag, evidence);
        return plain != null ? plain : read(answer, context, etag);
    }

    /** Any answer to a read, by the generator. */
    static byte[] read(ReadAnswer answer, String context, String etag) {
        Sibling only = onlyValue(answer.versioned());
        return JsonBytes.line(valueBytes(answer.versioned().siblings()), json -> {
            text(json, KEY, answer.key());
            if (only != null) {
                writeValue(json, only.value());
                writeExpires(json, only);
            } else {
                writeSiblings(json, answer.versioned().siblings());
            }
            writeClock(json, answer.versioned().context());
            if (only != null) {
                writeTimestamp(json, only.timestamp());
            }
            writeContext(json, context);
            writeETag(json, etag);
            writeEvidence(json, answer.evidence(), ANSWERED, ANSWERED_BY);
        });
    }

    /**
     * A key without a value, as the event bus says it.
     *
     * @param context null when nothing was ever seen of the key
     */
    public static byte[] absent(ReadAnswer answer, String context) {
        return JsonBytes.line(json -> {
            text(json, KEY, answer.key());
            json.writeBooleanField("found", false);
            if (context != null) {
                writeContext(json, context);
            }
            writeEvidence(json, answer.evidence(), ANSWERED, ANSWERED_BY);
        });
    }

    /**
     * The failure of a read that found no value.
     *
     * @param context null when nothing was ever seen of the key
     */
    public static KvorumException notFound(ReadAnswer answer, String context) {
        Map<String, Object> facts = new TreeMap<>();
        facts.put("replicas", evidence(answer.evidence()));
        if (context != null) {
            facts.put("context", context);
        }
        return new KvorumException(
                FailureCode.NOT_FOUND,
                context == null ? "There is no value under this key" : "The key was deleted, or its value has expired",
                facts);
    }

    /**
     * The failure of a write whose condition does not hold.
     *
     * @param standing the state of the key that it was held against
     */
    public static KvorumException conditionFailed(ReadAnswer standing) {
        Map<String, Object> facts = new TreeMap<>();
        Sibling value = onlyValue(standing.versioned());
        if (value != null) {
            facts.put("etag", ETags.of(value));
        }
        if (standing.versioned().wasWritten()) {
            facts.put("context", standing.contextOrNull());
        }
        return new KvorumException(
                FailureCode.PRECONDITION_FAILED,
                (value == null ? "The key has no value" : "The key has a value with the ETag " + ETags.of(value))
                        + ", so the condition does not hold and nothing was written; read the key and decide anew",
                facts);
    }

    /** What a read's answer rests on, as facts of a problem document. */
    private static Map<String, Object> evidence(Evidence evidence) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("n", evidence.n());
        facts.put("required", evidence.required());
        facts.put("asked", evidence.asked());
        facts.put("answered", evidence.nodes().size());
        facts.put("answeredBy", evidence.nodes());
        facts.put("strict", evidence.strict());
        return facts;
    }

    /**
     * A write that succeeded.
     *
     * @param context the token of the answer's state
     * @param returnBody whether the value is wanted back
     */
    public static byte[] written(WriteAnswer answer, String context, boolean returnBody) {
        return written(answer, context, null, returnBody);
    }

    /** As {@link #written}, with the member {@code etag}. */
    public static byte[] writtenWithETag(WriteAnswer answer, String context, boolean returnBody) {
        return written(answer, context, etagOrNull(answer.versioned()), returnBody);
    }

    private static byte[] written(WriteAnswer answer, String context, String etag, boolean returnBody) {
        byte[] evidence = shown(answer.evidence(), ACKED, ACKED_BY).asUnquotedUTF8();
        byte[] plain = PlainAnswer.lineOrNull(
                answer.key(), answer.versioned(), returnBody, answer.timestamp(), context, etag, evidence);
        return plain != null ? plain : write(answer, context, etag, returnBody, false);
    }

    /** A delete that succeeded. */
    public static byte[] deleted(WriteAnswer answer, String context) {
        return write(answer, context, null, false, true);
    }

    /** A take that succeeded: a delete with the value that it deleted. */
    public static byte[] taken(WriteAnswer answer, String context) {
        return write(answer, context, null, true, true);
    }

    /** Any answer to a write, by the generator. */
    static byte[] write(WriteAnswer answer, String context, String etag, boolean returnBody, boolean deleted) {
        List<Sibling> siblings = answer.versioned().siblings();
        return JsonBytes.line(returnBody ? valueBytes(siblings) : 0, json -> {
            text(json, KEY, answer.key());
            if (deleted) {
                json.writeBooleanField("deleted", true);
            }
            if (siblings.size() > 1) {
                writeSiblings(json, siblings);
            } else if (!siblings.isEmpty() && !siblings.get(0).isTombstone()) {
                if (returnBody) {
                    writeValue(json, siblings.get(0).value());
                }
                writeExpires(json, siblings.get(0));
            }
            writeClock(json, answer.versioned().context());
            writeTimestamp(json, answer.timestamp());
            writeContext(json, context);
            writeETag(json, etag);
            writeEvidence(json, answer.evidence(), ACKED, ACKED_BY);
        });
    }

    private static int valueBytes(List<Sibling> siblings) {
        int size = 0;
        for (Sibling sibling : siblings) {
            size += sibling.isTombstone() ? 0 : sibling.value().bytes().length;
        }
        return size;
    }

    static void writeSiblings(JsonGenerator json, List<Sibling> siblings) throws IOException {
        json.writeArrayFieldStart("siblings");
        for (Sibling sibling : siblings) {
            json.writeStartObject();
            if (sibling.isTombstone()) {
                json.writeBooleanField("tombstone", true);
            } else {
                writeValue(json, sibling.value());
                writeExpires(json, sibling);
            }
            writeTimestamp(json, sibling.timestamp());
            json.writeObjectFieldStart("dot");
            json.writeStringField("actor", sibling.dot().actor());
            json.writeNumberField("counter", sibling.dot().counter());
            json.writeEndObject();
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** The members {@code value} or {@code valueBase64}, and {@code contentType} when there is one. */
    static void writeValue(JsonGenerator json, Value value) throws IOException {
        byte[] bytes = value.bytes();
        if (value.isJson()) {
            json.writeFieldName(VALUE);
            json.writeRawValue(value.asText());
        } else if (Utf8.isValid(bytes)) {
            json.writeFieldName(VALUE);
            json.writeUTF8String(bytes, 0, bytes.length);
        } else {
            json.writeFieldName(VALUE_BASE64);
            json.writeBinary(Base64Variants.MIME_NO_LINEFEEDS, bytes, 0, bytes.length);
        }
        if (value.contentType() != null) {
            text(json, CONTENT_TYPE, value.contentType());
        }
    }

    /** The member {@code expires}, when the value has an end. */
    static void writeExpires(JsonGenerator json, Sibling sibling) throws IOException {
        writeExpires(json, sibling.expiresMillis());
    }

    static void writeExpires(JsonGenerator json, long millis) throws IOException {
        if (millis != Expiry.NEVER_MILLIS) {
            text(json, EXPIRES, ExpiryText.moment(millis));
        }
    }

    private static void writeClock(JsonGenerator json, VectorClock clock) throws IOException {
        json.writeFieldName(CLOCK);
        json.writeStartObject();
        for (int i = 0; i < clock.size(); i++) {
            json.writeNumberField(clock.actor(i), clock.counter(i));
        }
        json.writeEndObject();
    }

    private static void writeTimestamp(JsonGenerator json, HybridTimestamp timestamp) throws IOException {
        text(json, TIMESTAMP, timestamp.toString());
    }

    private static void writeContext(JsonGenerator json, String context) throws IOException {
        // URL-safe base64: no letter of it needs an escape.
        byte[] letters = context.getBytes(StandardCharsets.US_ASCII);
        json.writeFieldName(CONTEXT);
        json.writeRawUTF8String(letters, 0, letters.length);
    }

    private static void writeETag(JsonGenerator json, String etagOrNull) throws IOException {
        if (etagOrNull != null) {
            text(json, ETAG, etagOrNull);
        }
    }

    private static void writeEvidence(
            JsonGenerator json, Evidence evidence, SerializedString count, SerializedString nodes) throws IOException {
        json.writeFieldName(REPLICAS);
        json.writeRawValue(shown(evidence, count, nodes));
    }

    private static SerializedString shown(Evidence evidence, SerializedString count, SerializedString nodes) {
        Shown shown = new Shown(evidence, count, nodes);
        SerializedString known = EVIDENCE.get(shown);
        if (known == null) {
            known = new SerializedString(new String(encoded(shown), StandardCharsets.UTF_8));
            if (EVIDENCE.size() < MOST_EVIDENCE) {
                EVIDENCE.put(shown.kept(), known);
            }
        }
        return known;
    }

    private static byte[] encoded(Shown shown) {
        return JsonBytes.object(json -> {
            Evidence evidence = shown.evidence();
            number(json, N, evidence.n());
            number(json, REQUIRED, evidence.required());
            number(json, ASKED, evidence.asked());
            number(json, shown.count(), evidence.nodes().size());
            json.writeFieldName(shown.nodes());
            json.writeStartArray();
            for (String node : evidence.nodes()) {
                json.writeString(node);
            }
            json.writeEndArray();
            json.writeFieldName(STRICT);
            json.writeBoolean(evidence.strict());
        });
    }

    private static void text(JsonGenerator json, SerializedString name, String text) throws IOException {
        json.writeFieldName(name);
        json.writeString(text);
    }

    private static void number(JsonGenerator json, SerializedString name, int number) throws IOException {
        json.writeFieldName(name);
        json.writeNumber(number);
    }
}

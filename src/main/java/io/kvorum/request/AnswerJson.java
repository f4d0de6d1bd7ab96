package io.kvorum.request;

import static io.kvorum.json.fast.FastJson.ascii;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.fast.FastJson;
import io.kvorum.version.Expiry;
import io.kvorum.version.ExpiryText;
import io.kvorum.version.FastLineWriter;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Encodes the responses to reads and writes as JSON, for both HTTP and the event bus:
 *
 * <pre>{"key","value" | "valueBase64",["contentType"],["expires"],"clock":{actor:n},"timestamp","context","replicas":{"n","required",
 * "asked","answered" | "acked","answeredBy" | "ackedBy","strict"}}</pre>
 *
 * <p>The event bus and batches have no headers, so there a response with one value also has the field {@code etag}.
 *
 * <p>A context covers all of a key's siblings, so a response that includes one lists them all in {@code siblings} instead of {@code value}.
 * Otherwise a client could replace a sibling that it never saw.
 */
public final class AnswerJson {
    // These fragments are encoded in advance, because encoding them each time would cost more than writing the numbers.
    private static final byte[] KEY = ascii("{\"key\":\"");
    private static final byte[] EXPIRES = ascii(",\"expires\":\"");
    private static final byte[] CLOCK = ascii(",\"clock\":{");
    private static final byte[] TIMESTAMP = ascii(",\"timestamp\":\"");
    private static final byte[] CONTEXT = ascii(",\"context\":\"");
    private static final byte[] ETAG = ascii(",\"etag\":\"");
    private static final byte[] REPLICAS = ascii(",\"replicas\":");
    private static final byte[] END = ascii("}\n");

    /** The size of a typical response without its key and value. */
    private static final int OVERHEAD_BYTES = 448;

    private static final String ANSWERED = "answered";
    private static final String ACKED = "acked";

    /** Caches the encoded quorum result, which rarely varies and makes up a third of a response. */
    private static final Map<QuorumSummary, byte[]> QUORUM_JSON_CACHE = new ConcurrentHashMap<>();

    private static final int MAX_CACHE_ENTRIES = 1_000;

    /** @param verb "answered" or "acked" */
    private record QuorumSummary(QuorumResult quorumResult, String verb) {
        /** A copy with an immutable node list, which is safe to use as a cache key. */
        QuorumSummary immutableCopy() {
            List<String> nodes = List.copyOf(quorumResult.nodes());
            return new QuorumSummary(
                    new QuorumResult(
                            quorumResult.n(),
                            quorumResult.required(),
                            quorumResult.asked(),
                            nodes,
                            quorumResult.strict()),
                    verb);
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
     * Encodes a read that found one or more values.
     *
     * @param context the context token of the response's state
     */
    public static byte[] found(ReadAnswer answer, String context) {
        return found(answer, context, null);
    }

    /** As {@link #found}, with the field {@code etag}. */
    public static byte[] foundWithETag(ReadAnswer answer, String context) {
        return found(answer, context, etagOrNull(answer.versioned()));
    }

    private static byte[] found(ReadAnswer answer, String context, String etag) {
        Versioned state = answer.versioned();
        Sibling only = onlyValue(state);
        FastJson json = begin(
                answer.key(), only != null ? ValueJson.estimateSize(only.value()) : estimateSize(state.siblings()));
        if (only != null) {
            ValueJson.putInAnswer(json, only.value());
            putExpires(json, only.expiresMillis());
        } else {
            putSiblings(json, state.siblings());
        }
        putClock(json, state.context());
        if (only != null) {
            putTimestamp(json, only.timestamp());
        }
        return end(json, context, etag, new QuorumSummary(answer.quorumResult(), ANSWERED));
    }

    /** The line that precedes the key's only value in the {@link DetachedForm}. */
    public static byte[] foundDetached(ReadAnswer answer, String context) {
        return foundDetached(answer, context, null);
    }

    /** As {@link #foundDetached(ReadAnswer, String)}, with the field {@code etag}. */
    public static byte[] foundDetachedWithETag(ReadAnswer answer, String context) {
        return foundDetached(answer, context, etagOrNull(answer.versioned()));
    }

    private static byte[] foundDetached(ReadAnswer answer, String context, String etag) {
        Sibling only = onlyValue(answer.versioned());
        FastJson json = begin(answer.key(), 0);
        json.putMember(DetachedForm.BYTES, only.value().bytes().length);
        if (only.value().isJson()) {
            json.putMember(DetachedForm.JSON, true);
        }
        ValueJson.putType(json, only.value().contentType());
        putExpires(json, only.expiresMillis());
        putClock(json, answer.versioned().context());
        putTimestamp(json, only.timestamp());
        return end(json, context, etag, new QuorumSummary(answer.quorumResult(), ANSWERED));
    }

    /**
     * Encodes a read that found no value, for the event bus.
     *
     * @param context null if no write of the key is known
     */
    public static byte[] absent(ReadAnswer answer, String context) {
        FastJson json = begin(answer.key(), 0);
        json.putMember("found", false);
        return end(json, context, null, new QuorumSummary(answer.quorumResult(), ANSWERED));
    }

    /**
     * The failure of a read that found no value.
     *
     * @param context null if no write of the key is known
     */
    public static KvorumException notFound(ReadAnswer answer, String context) {
        Map<String, Object> facts = new TreeMap<>();
        facts.put("replicas", quorumFacts(answer.quorumResult()));
        if (context != null) {
            facts.put("context", context);
        }
        return new KvorumException(
                FailureCode.NOT_FOUND,
                context == null ? "The key does not exist" : "The key was deleted, or its value has expired",
                facts);
    }

    /**
     * The failure of a write whose condition does not hold.
     *
     * @param current the key's state against which the condition was checked
     */
    public static KvorumException conditionFailed(ReadAnswer current) {
        Map<String, Object> facts = new TreeMap<>();
        Sibling value = onlyValue(current.versioned());
        if (value != null) {
            facts.put("etag", ETags.of(value));
        }
        if (current.versioned().wasWritten()) {
            facts.put("context", current.contextOrNull());
        }
        return new KvorumException(
                FailureCode.PRECONDITION_FAILED,
                "The condition failed: "
                        + (value == null ? "the key has no value" : "the key's current ETag is " + ETags.of(value))
                        + ". Nothing was written. Read the key again before retrying",
                facts);
    }

    /** A read's quorum result, as facts for a problem document. */
    private static Map<String, Object> quorumFacts(QuorumResult quorumResult) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("n", quorumResult.n());
        facts.put("required", quorumResult.required());
        facts.put("asked", quorumResult.asked());
        facts.put("answered", quorumResult.nodes().size());
        facts.put("answeredBy", quorumResult.nodes());
        facts.put("strict", quorumResult.strict());
        return facts;
    }

    /**
     * Encodes a successful write.
     *
     * @param context the token of the response's state
     * @param returnBody whether to include the value
     */
    public static byte[] written(WriteAnswer answer, String context, boolean returnBody) {
        return encodeWrite(answer, context, null, returnBody, false);
    }

    /** As {@link #written}, with the field {@code etag}. */
    public static byte[] writtenWithETag(WriteAnswer answer, String context, boolean returnBody) {
        return encodeWrite(answer, context, etagOrNull(answer.versioned()), returnBody, false);
    }

    /** Encodes a call that a rate limit has admitted. It has no ETag, because the response does not show the value. */
    public static byte[] admitted(WriteAnswer answer, String context) {
        Sibling shown = answer.versioned().last();
        FastJson json = begin(answer.key(), 0);
        json.putName(RateLimitCall.REMAINING);
        json.put(shown.value().bytes());
        putExpires(json, shown.expiresMillis());
        return endWrite(json, answer, context, null);
    }

    /** Encodes a successful delete. */
    public static byte[] deleted(WriteAnswer answer, String context) {
        return encodeWrite(answer, context, null, false, true);
    }

    /** Encodes a successful take, including the value that it deleted. */
    public static byte[] taken(WriteAnswer answer, String context) {
        return encodeWrite(answer, context, null, true, true);
    }

    private static byte[] encodeWrite(
            WriteAnswer answer, String context, String etag, boolean returnBody, boolean deleted) {
        List<Sibling> siblings = answer.versioned().siblings();
        FastJson json = begin(answer.key(), returnBody || siblings.size() > 1 ? estimateSize(siblings) : 0);
        if (deleted) {
            json.putMember("deleted", true);
        }
        if (answer.queued()) {
            json.putMember(QueuePlace.QUEUED, true);
        }
        if (siblings.size() > 1) {
            putSiblings(json, siblings);
        } else if (!siblings.isEmpty() && !siblings.get(0).isTombstone()) {
            if (returnBody) {
                ValueJson.putInAnswer(json, siblings.get(0).value());
            }
            putExpires(json, siblings.get(0).expiresMillis());
        }
        return endWrite(json, answer, context, etag);
    }

    private static byte[] endWrite(FastJson json, WriteAnswer answer, String context, String etag) {
        putClock(json, answer.versioned().context());
        putTimestamp(json, answer.timestamp());
        return end(json, context, etag, new QuorumSummary(answer.quorumResult(), ACKED));
    }

    private static int estimateSize(List<Sibling> siblings) {
        int size = 0;
        for (Sibling sibling : siblings) {
            size += ValueJson.estimateSize(sibling.value());
        }
        return size;
    }

    private static FastJson begin(String key, int valueSize) {
        FastJson json = new FastJson(OVERHEAD_BYTES + key.length() + valueSize);
        putKey(json, key);
        return json;
    }

    /** Opens an object with its field {@code key}. */
    static void putKey(FastJson json, String key) {
        putText(json, KEY, key);
    }

    private static void putSiblings(FastJson json, List<Sibling> siblings) {
        putSiblings(json, siblings, ValueJson::putInAnswer);
    }

    static void putSiblings(FastJson json, List<Sibling> siblings, BiConsumer<FastJson, Value> putValue) {
        json.putName("siblings");
        json.put('[');
        for (Sibling sibling : siblings) {
            json.putComma();
            json.put('{');
            if (sibling.isTombstone()) {
                json.putMember("tombstone", true);
            } else {
                putValue.accept(json, sibling.value());
                putExpires(json, sibling.expiresMillis());
            }
            putTimestamp(json, sibling.timestamp());
            json.putName("dot");
            json.put('{');
            json.putMember("actor", sibling.dot().actor());
            json.putMember("counter", sibling.dot().counter());
            json.put('}');
            json.put('}');
        }
        json.put(']');
    }

    /** Writes the field {@code expires} if the value has an expiry time. */
    static void putExpires(FastJson json, long millis) {
        if (millis != Expiry.NEVER_MILLIS) {
            putText(json, EXPIRES, ExpiryText.moment(millis));
        }
    }

    private static void putClock(FastJson json, VectorClock clock) {
        json.put(CLOCK);
        FastLineWriter.putClock(json, clock);
        json.put('}');
    }

    /** Writes the field {@code timestamp}, with a leading comma. */
    static void putTimestamp(FastJson json, HybridTimestamp timestamp) {
        json.put(TIMESTAMP);
        FastLineWriter.putTimestamp(json, timestamp);
        json.put('"');
    }

    private static byte[] end(FastJson json, String contextOrNull, String etagOrNull, QuorumSummary summary) {
        if (contextOrNull != null) {
            // The token is URL-safe base64, so it needs no escaping.
            json.put(CONTEXT);
            json.put(ascii(contextOrNull));
            json.put('"');
        }
        if (etagOrNull != null) {
            putText(json, ETAG, etagOrNull);
        }
        json.put(REPLICAS);
        json.put(encodeCached(summary));
        return endLine(json);
    }

    /** Closes the object and ends the line. */
    static byte[] endLine(FastJson json) {
        json.put(END);
        return json.toBytes();
    }

    private static byte[] encodeCached(QuorumSummary summary) {
        byte[] cached = QUORUM_JSON_CACHE.get(summary);
        if (cached == null) {
            cached = encode(summary.quorumResult(), summary.verb());
            if (QUORUM_JSON_CACHE.size() < MAX_CACHE_ENTRIES) {
                QUORUM_JSON_CACHE.put(summary.immutableCopy(), cached);
            }
        }
        return cached;
    }

    private static byte[] encode(QuorumResult quorumResult, String verb) {
        return JsonBytes.object(json -> {
            json.writeNumberField("n", quorumResult.n());
            json.writeNumberField("required", quorumResult.required());
            json.writeNumberField("asked", quorumResult.asked());
            json.writeNumberField(verb, quorumResult.nodes().size());
            json.writeArrayFieldStart(verb + "By");
            for (String node : quorumResult.nodes()) {
                json.writeString(node);
            }
            json.writeEndArray();
            json.writeBooleanField("strict", quorumResult.strict());
        });
    }

    private static void putText(FastJson json, byte[] before, String text) {
        json.put(before);
        json.putText(text);
        json.put('"');
    }
}

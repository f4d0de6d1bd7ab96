package io.kvorum.client.protocol;

import io.kvorum.client.AddResult;
import io.kvorum.client.DeleteResult;
import io.kvorum.client.GetResult;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.KeyPage;
import io.kvorum.client.KvClientException;
import io.kvorum.client.PutResult;
import io.kvorum.client.Replicas;
import io.kvorum.client.SiblingView;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.Outcome;
import io.kvorum.request.Attempt;
import io.kvorum.request.RateLimitCall;
import io.kvorum.version.Dot;
import io.kvorum.version.Value;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The conversion of JSON responses into results, and of problem documents into exceptions, for every transport. Unknown
 * members are ignored, because a newer server may send more. A missing member or one of the wrong type causes some
 * {@link RuntimeException}, and the transport decides what that means for the request.
 */
public final class Answers {
    /**
     * The header that marks a list as narrowed to what the account may read. The request option {@code partial} is
     * unrelated, and concerns replicas.
     */
    public static final String NARROWED_BY_RIGHTS = "X-Kvorum-Partial";

    private Answers() {}

    /**
     * Reads the response to a get.
     *
     * @param documents the JSON documents in this response
     */
    public static GetResult get(JsonObject answer, Documents documents) {
        List<SiblingView> siblings = siblings(answer, documents);
        if (siblings.isEmpty()) {
            throw new IllegalArgumentException("The response is malformed: the value is missing");
        }
        return read(required(answer, "key"), siblings, answer);
    }

    /** Reads the response for a key that has no value. The response may still carry the context of a tombstone. */
    public static GetResult absent(String key, JsonObject answer) {
        return read(key, List.of(), answer);
    }

    private static GetResult read(String key, List<SiblingView> siblings, JsonObject answer) {
        return new GetResult(
                key,
                siblings,
                clock(answer),
                text(answer, "timestamp"),
                text(answer, "context"),
                replicas(answer),
                answer);
    }

    /**
     * Reads the response to a put.
     *
     * @param documents the JSON documents in this response
     */
    public static PutResult put(JsonObject answer, Documents documents) {
        return new PutResult(
                required(answer, "key"),
                clock(answer),
                text(answer, "timestamp"),
                text(answer, "context"),
                replicas(answer),
                siblings(answer, documents),
                answer);
    }

    public static AddResult add(JsonObject answer) {
        return new AddResult(required(answer, "key"), Objects.requireNonNull(number(answer, "value"), "value"), answer);
    }

    /** Reads the response to a call of a rate limit, or its refusal. */
    public static RateLimitAnswer rateLimit(JsonObject answer) {
        return new RateLimitAnswer(
                Objects.requireNonNull(number(answer, RateLimitCall.REMAINING), RateLimitCall.REMAINING),
                Objects.requireNonNullElse(number(answer, RateLimitCall.RETRY_AFTER_MS), 0L));
    }

    /** Reads the refusal of a rate limit; null for any other problem. */
    public static RateLimitAnswer refusalOrNull(JsonObject problem) {
        return number(problem, RateLimitCall.REMAINING) == null || number(problem, RateLimitCall.RETRY_AFTER_MS) == null
                ? null
                : rateLimit(problem);
    }

    public static DeleteResult delete(JsonObject answer) {
        return new DeleteResult(
                required(answer, "key"),
                clock(answer),
                text(answer, "timestamp"),
                text(answer, "context"),
                replicas(answer),
                answer);
    }

    /**
     * Reads one page of a list.
     *
     * @param documents the JSON documents in this response
     */
    public static KeyPage page(JsonObject answer, Documents documents) {
        JsonArray listed = answer.getJsonArray("keys");
        List<KeyEntry> entries = new ArrayList<>(listed.size());
        for (int i = 0; i < listed.size(); i++) {
            entries.add(entry(listed.getJsonObject(i), documents));
        }
        List<String> prefixes = answer.getJsonArray("prefixes", new JsonArray()).stream()
                .map(String.class::cast)
                .toList();
        return new KeyPage(entries, text(answer, "next"), false, prefixes, answer.getBoolean("incomplete", false));
    }

    public static KeyEntry entry(JsonObject json, Documents documents) {
        return new KeyEntry(
                required(json, "key"),
                text(json, "timestamp"),
                json.getLong("bytes", 0L),
                text(json, "contentType"),
                AnswerMembers.expires(json),
                holdsValues(json) ? siblings(json, documents) : List.of(),
                json);
    }

    /** Whether a list entry includes values. A list that was not asked for them gives only the size of each sibling. */
    private static boolean holdsValues(JsonObject entry) {
        return hasValue(entry)
                || entry.getJsonArray("siblings", new JsonArray()).stream()
                        .anyMatch(sibling -> hasValue((JsonObject) sibling));
    }

    /**
     * Whether a node wrote this problem document. The errors of API gateways also have members such as {@code code}.
     */
    public static boolean isOwn(JsonObject problem) {
        return textOr(problem, "type", "").startsWith("urn:kvorum:problem:");
    }

    /** Returns false if the node says that no further attempt can determine the outcome of a write. */
    public static boolean isRepeatable(JsonObject problem) {
        return !Boolean.FALSE.equals(problem.getValue(Attempt.REPEATABLE));
    }

    public static long count(JsonObject answer) {
        return answer.getLong("count");
    }

    /**
     * Converts a problem document into an exception. This works for any content, because members of the wrong type
     * count as absent.
     *
     * @param problem an empty object if the response was not a problem document
     * @param status the status of the response, for problems that do not repeat it
     * @param write whether something may have been applied
     * @param requestId the id for problems that do not carry one; may be null
     */
    public static KvClientException failure(JsonObject problem, int status, boolean write, String requestId) {
        String code = textOr(problem, "code", "");
        int found = problem.getValue("status") instanceof Integer reported && reported >= 400 && reported < 600
                ? reported
                : status;
        String title = textOr(problem, "title", "The server returned an error with no details");
        String detail = textOr(problem, "detail", title);
        Failure failure = new Failure(code, found, detail, textOr(problem, "requestId", requestId), null);
        if (write && outcome(problem, code, found) == Outcome.UNKNOWN) {
            return Exceptions.unknownOutcome(failure);
        }
        if (code.equals(FailureCode.PRECONDITION_FAILED.code())) {
            return Exceptions.conditionFailed(
                    failure,
                    AnswerMembers.etag(problem),
                    textOr(problem, "context", null),
                    number(problem, "value"),
                    expiresOrNull(problem),
                    refusalOrNull(problem));
        }
        if (found == FailureCode.MEMBER_CONFLICT.status()) {
            return Exceptions.conflict(failure);
        }
        boolean mayPass = found >= 500
                && found != FailureCode.NOT_IMPLEMENTED.status()
                && !code.equals(FailureCode.QUOTA_EXCEEDED.code());
        return mayPass || found == FailureCode.REQUEST_TIMEOUT.status()
                ? Exceptions.unavailable(failure)
                : Exceptions.rejected(failure);
    }

    /** Returns the member if it is a 64-bit integer, and null otherwise. */
    private static Long number(JsonObject json, String member) {
        Object value = json.getValue(member);
        return value instanceof Integer || value instanceof Long ? Long.valueOf(((Number) value).longValue()) : null;
    }

    private static Instant expiresOrNull(JsonObject problem) {
        try {
            return AnswerMembers.expires(problem);
        } catch (ClassCastException | DateTimeException malformed) {
            return null;
        }
    }

    private static String textOr(JsonObject problem, String member, String otherwise) {
        return problem.getValue(member) instanceof String text ? text : otherwise;
    }

    /**
     * Determines whether a failed write was applied. A server error is definite only if the response or its known code
     * says so, because a proxy's bare 502 or 503 may hide a write that arrived.
     */
    private static Outcome outcome(JsonObject problem, String code, int status) {
        String reported = textOr(problem, "outcome", "");
        for (Outcome outcome : Outcome.values()) {
            if (outcome.wireName().equals(reported)) {
                return outcome;
            }
        }
        return FailureCode.fromCode(code)
                .map(FailureCode::outcome)
                .orElse(status < 500 ? Outcome.NOT_APPLIED : Outcome.UNKNOWN);
    }

    private static List<SiblingView> siblings(JsonObject answer, Documents documents) {
        JsonArray listed = answer.getJsonArray("siblings");
        if (listed == null) {
            return hasValue(answer)
                    ? List.of(new SiblingView(value(answer, documents), text(answer, "timestamp"), Optional.empty()))
                    : List.of();
        }
        List<SiblingView> siblings = new ArrayList<>(listed.size());
        for (int i = 0; i < listed.size(); i++) {
            siblings.add(sibling(listed.getJsonObject(i), documents));
        }
        return siblings;
    }

    private static SiblingView sibling(JsonObject json, Documents documents) {
        JsonObject dot = json.getJsonObject("dot");
        return new SiblingView(
                json.getBoolean("tombstone", false) ? null : value(json, documents),
                text(json, "timestamp"),
                Optional.ofNullable(dot).map(d -> new Dot(required(d, "actor"), d.getLong("counter"))));
    }

    private static boolean hasValue(JsonObject json) {
        return json.containsKey("value") || json.containsKey("valueBase64");
    }

    private static Value value(JsonObject json, Documents documents) {
        String contentType = text(json, "contentType");
        if (json.containsKey("valueBase64")) {
            return new Value(Base64.getDecoder().decode(required(json, "valueBase64")), contentType);
        }
        Object found = json.getValue("value");
        if (found instanceof String text) {
            return new Value(Value.text(text).bytes(), contentType);
        }
        if (!json.containsKey("value")) {
            throw new IllegalArgumentException("The response has no \"value\" field");
        }
        return documents.next(found);
    }

    public static Map<String, Long> clock(JsonObject answer) {
        Map<String, Long> clock = new LinkedHashMap<>();
        JsonObject json = answer.getJsonObject("clock", new JsonObject());
        json.fieldNames().forEach(actor -> clock.put(actor, json.getLong(actor)));
        return clock;
    }

    public static Replicas replicas(JsonObject answer) {
        JsonObject json = answer.getJsonObject("replicas");
        return json == null ? null : parseReplicas(json);
    }

    public static String required(JsonObject json, String member) {
        String value = text(json, member);
        if (value == null) {
            throw new IllegalArgumentException("The response has no \"" + member + "\" field");
        }
        return value;
    }

    /**
     * Returns a string member, or null if it is absent. Unlike {@code JsonObject.getString}, this throws for other
     * types.
     */
    public static String text(JsonObject json, String member) {
        return (String) json.getValue(member);
    }

    public static Replicas parseReplicas(JsonObject json) {
        boolean write = json.containsKey("acked");
        JsonArray names = json.getJsonArray(write ? "ackedBy" : "answeredBy", new JsonArray());
        return new Replicas(
                json.getInteger("n", 0),
                json.getInteger("required", 0),
                json.getInteger("asked", 0),
                json.getInteger(write ? "acked" : "answered", 0),
                names.stream().map(String.class::cast).toList(),
                json.getBoolean("strict", false));
    }
}

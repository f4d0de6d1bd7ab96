package io.kvorum.client;

import io.kvorum.failure.FailureCode;
import io.kvorum.testing.ListingOracle;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A node's keys in memory, answering in the shapes of the API. Keys that begin with {@code !} are orders: {@code
 * !overloaded} fails with that code, {@code !silence} is never answered, {@code !garbage} is answered with nonsense.
 */
public final class FakeStore {
    static final String SILENCE = "!silence";
    static final String END = "2030-12-24T20:15:30.123Z";
    static final String GARBAGE = "!garbage";
    /** What a server of the future fails with: a code this client does not know. */
    static final String FUTURE = "!code_of_the_future";

    private static final Comparator<String> BY_BYTES =
            Comparator.comparing(key -> key.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    private final Map<String, JsonObject> values = new ConcurrentHashMap<>();
    private final Map<String, String> contexts = new ConcurrentHashMap<>();
    private final AtomicLong counter = new AtomicLong();

    /** The last request as the transports have to deliver it. */
    volatile JsonObject lastRequest = new JsonObject();

    public record Reply(int status, JsonObject json) {}

    /** Null for silence. */
    Reply get(JsonObject request) {
        String key = request.getString("key");
        lastRequest = request;
        if (key.startsWith("!")) {
            return ordered(key);
        }
        JsonObject value = values.get(key);
        if (value == null) {
            JsonObject problem = problem(FailureCode.NOT_FOUND);
            if (contexts.containsKey(key)) {
                problem.put("context", contexts.get(key));
            }
            return new Reply(404, problem);
        }
        JsonObject replicas = new JsonObject()
                .put("n", 3)
                .put("required", 2)
                .put("asked", 2)
                .put("answered", 2)
                .put("answeredBy", new JsonArray().add("node1").add("node2"))
                .put("strict", true);
        JsonObject answer = new JsonObject()
                .put("key", key)
                .mergeIn(value)
                .put("context", contexts.get(key))
                .put("replicas", replicas);
        return new Reply(value.containsKey("siblings") ? 300 : 200, answer);
    }

    public Reply put(JsonObject request) {
        String key = request.getString("key");
        lastRequest = request;
        if (key.startsWith("!")) {
            return ordered(key);
        }
        long count = counter.incrementAndGet();
        JsonObject value = new JsonObject();
        for (String member : new String[] {"value", "valueBase64", "contentType", "expires"}) {
            if (request.containsKey(member)) {
                value.put(member, request.getValue(member));
            }
        }
        value.put("clock", new JsonObject().put("node1@0123456789abcdef", count));
        value.put("timestamp", "1763846033123.0000" + count % 10);
        values.put(key, value);
        JsonObject answer = written(key, count);
        return new Reply(200, request.getBoolean("returnBody", false) ? answer.mergeIn(value) : answer);
    }

    /** A value with a time to live ends at the same moment, whenever that is. */
    Reply expire(JsonObject request) {
        String key = request.getString("key");
        lastRequest = request;
        if (!values.containsKey(key)) {
            return new Reply(404, problem(FailureCode.NOT_FOUND));
        }
        JsonObject answer = written(key, counter.incrementAndGet());
        return new Reply(200, "none".equals(request.getString("ttl")) ? answer : answer.put("expires", END));
    }

    Reply delete(JsonObject request) {
        String key = request.getString("key");
        lastRequest = request;
        if (key.startsWith("!")) {
            return ordered(key);
        }
        values.remove(key);
        return new Reply(200, written(key, counter.incrementAndGet()).put("deleted", true));
    }

    /** A page of the keys, at most 3 where the request leaves it to the node. A prefix that begins with {@code !} is an order. */
    Reply list(JsonObject request) {
        String prefix = request.getString("prefix", "");
        lastRequest = request;
        if (prefix.startsWith("!")) {
            return ordered(prefix);
        }
        String delimiter = request.getString("delimiter");
        List<String> keys = values.keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> delimiter == null ? key : ListingOracle.nameOf(key, prefix, delimiter))
                .distinct()
                .sorted(BY_BYTES)
                .toList();
        if (request.getBoolean("count", false)) {
            return new Reply(200, new JsonObject().put("count", keys.size()));
        }
        String after = request.getString("after");
        List<String> left = keys.stream()
                .filter(key -> after == null || BY_BYTES.compare(key, after) > 0)
                .filter(key -> BY_BYTES.compare(key, request.getString("from", "")) >= 0)
                .toList();
        int size = Math.min(left.size(), request.getInteger("limit", 3));
        JsonArray entries = new JsonArray();
        JsonArray prefixes = new JsonArray();
        for (String key : left.subList(0, size)) {
            if (delimiter != null && key.substring(prefix.length()).endsWith(delimiter)) {
                prefixes.add(key);
            } else {
                entries.add(entry(key, request.getBoolean("values", false)));
            }
        }
        JsonObject page = new JsonObject().put("keys", entries);
        if (delimiter != null) {
            page.put("prefixes", prefixes);
        }
        return new Reply(200, size < left.size() ? page.put("next", left.get(size - 1)) : page);
    }

    private JsonObject entry(String key, boolean withValue) {
        JsonObject value = values.get(key);
        JsonObject entry = new JsonObject().put("key", key).put("timestamp", value.getString("timestamp"));
        String text = value.getString("value");
        entry.put(
                "bytes",
                text != null
                        ? text.getBytes(StandardCharsets.UTF_8).length
                        : Base64.getDecoder().decode(value.getString("valueBase64", "")).length);
        for (String member : new String[] {"contentType", "expires"}) {
            if (value.containsKey(member)) {
                entry.put(member, value.getString(member));
            }
        }
        return withValue ? entry.mergeIn(value).putNull("clock") : entry;
    }

    /** The answers to all items; null for silence as soon as one of them wants it. */
    List<JsonObject> batch(List<JsonObject> items) {
        List<JsonObject> answers = new ArrayList<>();
        for (JsonObject item : items) {
            Reply reply =
                    switch (item.getString("op", "put")) {
                        case "get" -> get(item);
                        case "put" -> put(item);
                        default -> delete(item);
                    };
            if (reply == null) {
                return null;
            }
            answers.add(reply.json().copy().put("status", reply.status()));
        }
        return answers;
    }

    /** Leaves two concurrent values and a concurrent delete at the key. */
    void conflict(String key) {
        JsonArray siblings = new JsonArray()
                .add(sibling(1).put("value", "one"))
                .add(sibling(2).put("valueBase64", "/w==").put("contentType", "image/png"))
                .add(sibling(3).put("tombstone", true));
        values.put(key, new JsonObject().put("siblings", siblings).put("clock", new JsonObject().put("a@1", 3)));
        contexts.put(key, "ctx-siblings");
    }

    private static JsonObject sibling(int counter) {
        return new JsonObject()
                .put("timestamp", "176384603312" + counter + ".00000")
                .put("dot", new JsonObject().put("actor", "a@1").put("counter", counter));
    }

    private JsonObject written(String key, long count) {
        contexts.put(key, "ctx-" + count);
        return new JsonObject()
                .put("key", key)
                .put("clock", new JsonObject().put("node1@0123456789abcdef", count))
                .put("timestamp", "1763846033123.0000" + count % 10)
                .put("context", "ctx-" + count)
                .put(
                        "replicas",
                        new JsonObject()
                                .put("n", 3)
                                .put("required", 2)
                                .put("asked", 3)
                                .put("acked", 2)
                                .put("ackedBy", new JsonArray().add("node1").add("node3"))
                                .put("strict", true));
    }

    private static Reply ordered(String key) {
        if (key.equals(SILENCE)) {
            return null;
        }
        if (key.equals(GARBAGE)) {
            return new Reply(200, new JsonObject().put("sense", "none"));
        }
        if (key.equals(FUTURE)) {
            JsonObject problem = new JsonObject()
                    .put("type", "urn:kvorum:problem:" + key.substring(1))
                    .put("code", key.substring(1))
                    .put("status", 503)
                    .put("detail", "Something new went wrong")
                    .put("outcome", "not_applied");
            return new Reply(503, problem);
        }
        FailureCode code = FailureCode.fromCode(key.substring(1)).orElseThrow();
        return new Reply(code.status(), problem(code));
    }

    public static JsonObject problem(FailureCode code) {
        return new JsonObject()
                .put("type", "urn:kvorum:problem:" + code.code())
                .put("title", code.title())
                .put("status", code.status())
                .put("code", code.code())
                .put("detail", "Detail of " + code.code())
                .put("requestId", "request-7")
                .put("retryable", code.retryable())
                .put("outcome", code.outcome().wireName());
    }
}

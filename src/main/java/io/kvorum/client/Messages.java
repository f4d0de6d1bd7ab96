package io.kvorum.client;

import io.kvorum.version.Value;
import io.vertx.core.json.JsonObject;
import java.time.Duration;

/** What is asked of one key as a JSON object: a message of the event bus, or an item of a batch. */
final class Messages {
    private Messages() {}

    /** @throws RejectedException when something in it cannot be sent */
    static JsonObject get(String key, GetOptions options) {
        JsonObject request = request(key, null, options.timeout());
        putQuorum(request, "r", options.r());
        return request;
    }

    /** @throws RejectedException when something in it cannot be sent */
    static JsonObject put(String key, Value value, PutOptions options) {
        JsonObject request = request(key, options.context(), options.timeout()).mergeIn(Requests.value(value));
        putQuorum(request, "w", options.w());
        putConditions(request, options.ifMatch(), options.ifNoneMatch());
        if (options.returnBody()) {
            request.put("returnBody", true);
        }
        return putEnd(request, options);
    }

    /** @throws RejectedException when something in it cannot be sent */
    static JsonObject expire(String key, PutOptions options) {
        JsonObject request = request(key, null, options.timeout());
        putQuorum(request, "w", options.w());
        putConditions(request, options.ifMatch(), options.ifNoneMatch());
        if (options.returnBody()) {
            request.put("returnBody", true);
        }
        return options.ttl() == null && options.expires() == null
                ? request.put("ttl", "none")
                : putEnd(request, options);
    }

    private static JsonObject putEnd(JsonObject request, PutOptions options) {
        if (options.ttl() != null) {
            request.put("ttl", options.ttlText());
        }
        if (options.expires() != null) {
            request.put("expires", options.expires().toString());
        }
        return request;
    }

    /** @throws RejectedException when something in it cannot be sent */
    static JsonObject delete(String key, DeleteOptions options) {
        JsonObject request = request(key, options.context(), options.timeout());
        putQuorum(request, "w", options.w());
        putConditions(request, options.ifMatch(), null);
        return request;
    }

    private static JsonObject request(String key, String context, Duration timeout) {
        Keys.check(key);
        Requests.checkContext(context);
        JsonObject request = new JsonObject().put("key", key);
        if (context != null) {
            request.put("context", context);
        }
        putTimeout(request, timeout);
        return request;
    }

    static void putTimeout(JsonObject request, Duration timeout) {
        if (timeout != null) {
            request.put("timeoutMs", KvClientOptions.nodeBudgetMillis(timeout.toMillis()));
        }
    }

    private static void putQuorum(JsonObject request, String name, QuorumLevel level) {
        if (level != null) {
            request.put(name, level.text());
        }
    }

    private static void putConditions(JsonObject request, String ifMatch, String ifNoneMatch) {
        if (ifMatch != null) {
            request.put("ifMatch", ifMatch);
        }
        if (ifNoneMatch != null) {
            request.put("ifNoneMatch", ifNoneMatch);
        }
    }
}

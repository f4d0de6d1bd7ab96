package io.kvorum.recipe;

import io.kvorum.bus.JsonObjects;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.Value;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;

/**
 * The value of an idempotency key, in the form that the clients of all languages share; see {@code develop/idempotency.md}. A value that
 * is neither pending nor done was not written by {@code once}.
 */
record OnceEntry(JsonObject document) {
    private static final String STATE = "once";
    private static final String FINGERPRINT = "fingerprint";
    private static final String RESULT = "result";
    private static final String BYTES = "resultBase64";

    static OnceEntry of(Value stored) {
        boolean isObject = stored.isJson() && stored.asText().stripLeading().startsWith("{");
        return new OnceEntry(isObject ? JsonObjects.readWithScale("The entry", stored.bytes()) : new JsonObject());
    }

    static OnceEntry pending(JsonObject lease, String digest) {
        return create("pending", lease, digest);
    }

    /** An entry which says that the function has run, and has no result yet. */
    static OnceEntry done(String id, String digest) {
        return create("done", JsonObject.of("id", id), digest);
    }

    private static OnceEntry create(String state, JsonObject members, String digest) {
        JsonObject document = JsonObject.of(STATE, state).mergeIn(members);
        return new OnceEntry(digest == null ? document : document.put(FINGERPRINT, digest));
    }

    Value encode() {
        return Value.json(PlainJson.text(document));
    }

    /** Encodes this entry with a result, which may be null. A document is copied as text, so that no number is rounded. */
    Value encodeWith(Value result) {
        if (result == null || result.isJson()) {
            return encodeWith(RESULT, result == null ? "null" : result.asText());
        }
        String text = result.contentType() == null ? result.asText() : null;
        return text != null
                ? encodeWith(RESULT, PlainJson.text(text))
                : encodeWith(BYTES, PlainJson.text(Base64.getEncoder().encodeToString(result.bytes())));
    }

    private Value encodeWith(String member, String json) {
        String object = PlainJson.text(document);
        return Value.json(object.substring(0, object.length() - 1) + ",\"" + member + "\":" + json + "}");
    }

    boolean isPending() {
        return "pending".equals(document.getValue(STATE));
    }

    boolean isDone() {
        return "done".equals(document.getValue(STATE));
    }

    boolean isLeaseOf(String id) {
        return isPending() && id.equals(document.getValue("id"));
    }

    String holder() {
        return Objects.toString(document.getValue("holder"), "another caller");
    }

    /** Whether both the entry and the caller have a fingerprint, and the two differ. */
    boolean contradicts(String digest) {
        return digest != null && document.getValue(FINGERPRINT) instanceof String own && !own.equals(digest);
    }

    boolean hasResult() {
        return document.containsKey(RESULT) || document.getValue(BYTES) instanceof String;
    }

    /** Null if the function returned no value. */
    Value result() {
        if (document.getValue(BYTES) instanceof String base64) {
            return OnceCodec.bytes(Base64.getDecoder().decode(base64));
        }
        Object result = document.getValue(RESULT);
        if (result instanceof String text) {
            return Value.text(text);
        }
        return result == null ? null : Value.json(new String(JsonObjects.write(result), StandardCharsets.UTF_8));
    }
}

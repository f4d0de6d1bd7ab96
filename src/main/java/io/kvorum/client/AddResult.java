package io.kvorum.client;

import io.kvorum.client.protocol.AnswerMembers;
import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * The result of a successful add.
 *
 * @param key the key
 * @param value the number immediately after this add
 * @param answer the full response, with the HTTP {@code ETag} in its {@code etag} field
 */
public record AddResult(String key, long value, JsonObject answer) {
    /** Returns the ETag of the number, without quotes. */
    public String etag() {
        return AnswerMembers.etag(answer);
    }

    /** Returns when the key expires, or null if it has no expiry. */
    public Instant expires() {
        return AnswerMembers.expires(answer);
    }

    /** Returns a copy of the full response. */
    @Override
    public JsonObject answer() {
        return answer.copy();
    }
}

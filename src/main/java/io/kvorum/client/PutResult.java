package io.kvorum.client;

import io.kvorum.client.protocol.AnswerMembers;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The result of a write that a quorum acknowledged.
 *
 * @param key the key
 * @param clock the vector clock of the stored state, as a map from actor to counter
 * @param timestamp the timestamp of the new version
 * @param context the context to pass to the next write of this key
 * @param replicas the replicas that acknowledged, or null if the response does not name them
 * @param siblings the stored versions if there are several, or if {@link PutOptions#returnBody()} was set; otherwise
 *     empty
 * @param answer the full response, with the HTTP {@code ETag} in its {@code etag} field
 */
public record PutResult(
        String key,
        Map<String, Long> clock,
        String timestamp,
        String context,
        Replicas replicas,
        List<SiblingView> siblings,
        JsonObject answer) {
    public PutResult {
        clock = Map.copyOf(clock);
        siblings = List.copyOf(siblings);
    }

    /**
     * Returns the ETag of the written value, without quotes, or null if it has already expired or is one of several.
     */
    public String etag() {
        return AnswerMembers.etag(answer);
    }

    /** Returns when the value expires, or null if it has no expiry or there are several values. */
    public Instant expires() {
        return AnswerMembers.expires(answer);
    }

    /** Returns a copy of the full response. */
    @Override
    public JsonObject answer() {
        return AnswerMembers.copy(answer);
    }
}

package io.kvorum.client;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A write that its quorum acknowledged.
 *
 * @param key the key
 * @param clock everything the stored state covers, actor to counter
 * @param timestamp of the new version
 * @param context the token to hand back with the next write of this key
 * @param replicas who acknowledged; null when the answer does not say
 * @param siblings what is stored now, when there are several; a single one only when {@link PutOptions#returnBody()} asked
 *     for it, else empty
 * @param answer the whole answer as it came, with the {@code ETag} of HTTP as its member {@code etag}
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

    /** The ETag of the value that was written, without quotes; null when it has ended already, or is one of several. */
    public String etag() {
        return Answers.etag(answer);
    }

    /** When the value ends; null when it lasts, and when there are several. */
    public Instant expires() {
        return Answers.expires(answer);
    }

    /** A copy of the whole answer. */
    @Override
    public JsonObject answer() {
        return Answers.copy(answer);
    }
}

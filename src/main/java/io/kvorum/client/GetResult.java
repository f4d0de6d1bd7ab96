package io.kvorum.client;

import io.kvorum.client.protocol.AnswerMembers;
import io.kvorum.runtime.ApplicationJson;
import io.kvorum.version.Value;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;

/**
 * The result of a read.
 *
 * @param key the key
 * @param siblings the key's versions: none if it has no value, and several only if the cluster keeps concurrent writes
 * @param clock the vector clock, as a map from actor to counter; empty if the key was never written
 * @param timestamp the timestamp of the only version, or null if there are none or several
 * @param context the context to pass to the next write of this key, or null if the key was never written
 * @param replicas the replicas that responded, or null if the response does not name them
 * @param answer the full response, with the HTTP {@code ETag} in its {@code etag} field. Over HTTP, this is a problem
 *     document if the key was not found
 */
public record GetResult(
        String key,
        List<SiblingView> siblings,
        Map<String, Long> clock,
        String timestamp,
        String context,
        Replicas replicas,
        JsonObject answer) {
    public GetResult {
        siblings = List.copyOf(siblings);
        clock = Map.copyOf(clock);
    }

    /** Returns whether the key has at least one value. */
    public boolean found() {
        return liveCount() > 0;
    }

    /**
     * Returns whether concurrent writes left several values. To resolve them, write one value with this result's
     * context.
     */
    public boolean conflicting() {
        return liveCount() > 1;
    }

    /**
     * Returns the value.
     *
     * @throws NoSuchElementException if the key has no value
     * @throws IllegalStateException if it has several; use {@link #siblings()}
     */
    public Value value() {
        if (conflicting()) {
            throw new IllegalStateException("The key has " + liveCount()
                    + " siblings (conflicting values); choose one from siblings() and write it back with context()");
        }
        return siblings.stream()
                .filter(sibling -> !sibling.tombstone())
                .findFirst()
                .orElseThrow(() -> new NoSuchElementException("The key has no value"))
                .value();
    }

    /**
     * Returns the value as text.
     *
     * @throws NoSuchElementException if the key has no value
     * @throws IllegalStateException if it has several, or the value is not valid UTF-8
     */
    public String text() {
        String text = value().asText();
        if (text == null) {
            throw new IllegalStateException("The value is not valid UTF-8; use value().bytes()");
        }
        return text;
    }

    /**
     * Returns the value as a JSON object, whether it was stored as JSON or as text. To read other JSON types, pass
     * {@link #text()} to a decoder such as {@code Json.decodeValue}.
     *
     * @throws NoSuchElementException if the key has no value
     * @throws IllegalStateException if it has several, or the value is not a JSON object
     */
    public JsonObject json() {
        try {
            return ApplicationJson.object(text());
        } catch (DecodeException e) {
            throw new IllegalStateException("The value is not a JSON object; use text()", e);
        }
    }

    /** Returns the ETag of the value, without quotes, or null if the key has no value or several. */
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

    private int liveCount() {
        int live = 0;
        for (SiblingView sibling : siblings) {
            live += sibling.tombstone() ? 0 : 1;
        }
        return live;
    }
}

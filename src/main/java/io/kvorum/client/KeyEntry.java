package io.kvorum.client;

import io.kvorum.client.protocol.AnswerMembers;
import io.kvorum.request.RequestFields;
import io.kvorum.version.Value;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * A key in a list or watch. In a list with a delimiter, an entry can also be a subdirectory; see {@link #isPrefix()}.
 *
 * @param key the key
 * @param timestamp when the value was written, for example {@code 1763846033123.00007}, or null if there are several
 *     versions
 * @param bytes the size of the value, or the total size if there are several
 * @param contentType the content type of the value, or null if it has none
 * @param expires when the value expires, or null if it has no expiry
 * @param siblings the key's versions if values were requested, and otherwise empty
 * @param answer the entry as received
 */
public record KeyEntry(
        String key,
        String timestamp,
        long bytes,
        String contentType,
        Instant expires,
        List<SiblingView> siblings,
        JsonObject answer) {
    public KeyEntry {
        siblings = List.copyOf(siblings);
    }

    static KeyEntry ofPrefix(String prefix) {
        return new KeyEntry(
                prefix, null, 0, null, null, List.of(), new JsonObject().put(RequestFields.PREFIX.name(), prefix));
    }

    /**
     * Returns whether this entry represents all keys that start with {@link #key()}, and has no value of its own. Such
     * entries occur only in streams with a delimiter and in {@link KeyPage#entriesAndPrefixes()}.
     */
    public boolean isPrefix() {
        return answer != null && answer.containsKey(RequestFields.PREFIX.name());
    }

    /**
     * Returns the value.
     *
     * @throws NoSuchElementException if values were not requested, or this entry is a prefix
     * @throws IllegalStateException if the key has several values; use {@link #siblings()}
     */
    public Value value() {
        if (isPrefix()) {
            throw new NoSuchElementException("The entry is a key prefix and has no value; check isPrefix() first");
        }
        List<SiblingView> live =
                siblings.stream().filter(sibling -> !sibling.tombstone()).toList();
        if (live.isEmpty()) {
            throw new NoSuchElementException("The entry has no value; request values with ListOptions.values(true)");
        }
        if (live.size() > 1) {
            throw new IllegalStateException(
                    "The key has " + live.size() + " siblings (conflicting values); choose one from siblings()");
        }
        return live.get(0).value();
    }

    /**
     * Returns the value as text.
     *
     * @throws NoSuchElementException in the same cases as {@link #value()}
     * @throws IllegalStateException if the key has several values, or the value is not valid UTF-8
     */
    public String text() {
        String text = value().asText();
        if (text == null) {
            throw new IllegalStateException("The value is not valid UTF-8; use value().bytes()");
        }
        return text;
    }

    /**
     * Returns the ETag of the value, without quotes. Only watches provide it: it is null in a list, and if the key has
     * several values.
     */
    public String etag() {
        return AnswerMembers.etag(answer);
    }

    /** Returns a copy of the entry as received. */
    @Override
    public JsonObject answer() {
        return AnswerMembers.copy(answer);
    }
}

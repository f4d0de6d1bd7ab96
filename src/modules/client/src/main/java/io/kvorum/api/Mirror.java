package io.kvorum.api;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A local, read-only copy of the keys with a prefix, kept up to date by a watch. Reads never contact a node. While the
 * cluster is unreachable, the mirror keeps its entries, even those that have since expired, and {@link #isCurrent()}
 * returns false. Instances are thread-safe.
 *
 * <p>If a node refuses the account, reads throw that {@link RejectedException} instead of returning old values. The mirror keeps
 * reconnecting, and is readable again once a node serves it. After any other permanent failure, reads throw it for good.
 *
 * <p>Listeners are called one at a time and may block; the mirror waits for them. Their exceptions are logged and
 * ignored.
 */
public interface Mirror extends AutoCloseable {

    /**
     * The status of a mirror.
     *
     * @param isCurrent whether it has all writes acknowledged up to shortly before {@code syncedAt}, and is receiving
     *     later ones
     * @param hasEnded whether it is no longer updated, because it was closed or has failed permanently. Otherwise it
     *     catches up automatically
     * @param syncedAt when it was last known to be current, by the local clock; null until an optional mirror has loaded
     * @param reason a human-readable reason why it is not current, or an empty string if it is
     */
    record Status(boolean isCurrent, boolean hasEnded, Instant syncedAt, String reason) {}

    /** Returns the value of a key as text. The key must include the prefix. */
    default Optional<String> get(String key) {
        return get(key, String.class);
    }

    /** Returns the value of a key, converted with {@link Value#as(Class)}. */
    default <T> Optional<T> get(String key, Class<T> type) {
        return getEntry(key).map(entry -> entry.as(type));
    }

    /** Returns the value of a key with its ETag and expiry. */
    Optional<Entry> getEntry(String key);

    /** Returns an unmodifiable live view of all keys, in order. It is safe to iterate while the mirror changes. */
    Map<String, Entry> asMap();

    /** Shorthand for {@code status().isCurrent()}. */
    default boolean isCurrent() {
        return status().isCurrent();
    }

    /** Returns whether the mirror is current and, if not, since when and why. */
    Status status();

    /** Adds a listener that gets each changed key with its new entry, which is empty after a delete or an expiry. */
    Mirror onChange(BiConsumer<String, Optional<Entry>> listener);

    /** Adds a listener that is called when the mirror stops being current, is current again, or ends. */
    Mirror onStatus(Consumer<Status> listener);

    /** Ends the watch. Keys that were readable remain so. Closing again has no effect. */
    @Override
    void close();
}

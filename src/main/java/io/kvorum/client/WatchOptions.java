package io.kvorum.client;

import io.kvorum.client.protocol.Requests;
import java.time.Duration;
import java.util.Objects;

/**
 * Options for a watch. Each setter returns a modified copy.
 *
 * @param prefix the prefix of the keys, or empty for all keys
 * @param exact whether to watch only the key that equals the prefix
 * @param state whether the watch starts by reporting all existing keys. Otherwise it starts at its first {@code SYNCED}
 * @param values whether {@code PUT} events include values
 * @param since the id of an earlier event for the same prefix or key, to resume after it instead of using
 *     {@code state}; null to start a new watch
 * @param timeout how long to look for a node that serves the watch. Null means no limit in {@link KvClient}, and the
 *     client's timeout in a {@link KvConnection}. Once started, a watch never gives up after a temporary failure
 */
public record WatchOptions(
        String prefix, boolean exact, boolean state, boolean values, String since, Duration timeout) {
    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if the id is malformed, or the timeout is below 1 ms
     */
    public WatchOptions {
        Objects.requireNonNull(prefix, "A watch needs a prefix or a key");
        if (since != null && !Requests.fitsHeader(since)) {
            throw new IllegalArgumentException(
                    "The event ID passed to since() is invalid. Use the exact ID of an earlier event");
        }
        timeout = KvClientOptions.checkedTimeout(timeout);
    }

    /** Returns options that watch the keys with the given prefix, without their values. */
    public static WatchOptions ofPrefix(String prefix) {
        return new WatchOptions(prefix, false, false, false, null, null);
    }

    /** Returns options that watch a single key, without its values. */
    public static WatchOptions ofKey(String key) {
        return new WatchOptions(key, true, false, false, null, null);
    }

    /** Sets whether the watch starts by reporting all existing keys. */
    public WatchOptions state(boolean wanted) {
        return new WatchOptions(prefix, exact, wanted, values, since, timeout);
    }

    /** Sets whether events include values. */
    public WatchOptions values(boolean wanted) {
        return new WatchOptions(prefix, exact, state, wanted, since, timeout);
    }

    /** Resumes after the event with the given {@link WatchEvent#id() id}; null starts a new watch. */
    public WatchOptions since(String id) {
        return new WatchOptions(prefix, exact, state, values, id, timeout);
    }

    /** Sets how long to look for a node that serves the watch. */
    public WatchOptions timeout(Duration limit) {
        return new WatchOptions(prefix, exact, state, values, since, limit);
    }
}

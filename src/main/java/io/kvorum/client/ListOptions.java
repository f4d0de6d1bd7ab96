package io.kvorum.client;

import java.time.Duration;

/**
 * Options for listing keys, which are returned in UTF-8 byte order. Each setter returns a modified copy.
 *
 * @param prefix the prefix of the keys, or empty for all keys
 * @param after the key to continue after, usually the last one seen by any client; null for the first page
 * @param limit the maximum number of keys in a page, or in a whole stream. With 0, the node chooses the page size and a
 *     stream runs to the end
 * @param values whether entries include their values
 * @param timeout the timeout for each page, including failover; at least 1 ms. Null selects the client's default, or at
 *     least 30 s for a stream
 * @param delimiter the separator for a directory listing, or null to list all keys with the prefix; see
 *     {@link #delimiter(String)}
 * @param partial whether incomplete pages are accepted; see {@link #partial(boolean)}
 * @param from the key to start at, or null; see {@link #from(String)}
 */
public record ListOptions(
        String prefix,
        String after,
        int limit,
        boolean values,
        Duration timeout,
        String delimiter,
        boolean partial,
        String from) {
    /** Lists all keys, without their values. */
    public static final ListOptions DEFAULT = new ListOptions("", null, 0, false, null);

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if the limit is negative, the timeout is below 1 ms, or the delimiter is empty
     */
    public ListOptions {
        if (limit < 0) {
            throw new IllegalArgumentException("The limit must be positive or 0 (unlimited), got " + limit);
        }
        if (delimiter != null && delimiter.isEmpty()) {
            throw new IllegalArgumentException("The delimiter must not be empty; use null for no delimiter");
        }
        timeout = KvClientOptions.checkedTimeout(timeout);
    }

    /** Creates options without a start key. */
    public ListOptions(
            String prefix,
            String after,
            int limit,
            boolean values,
            Duration timeout,
            String delimiter,
            boolean partial) {
        this(prefix, after, limit, values, timeout, delimiter, partial, null);
    }

    /** Creates options that require enough replicas of every key. */
    public ListOptions(String prefix, String after, int limit, boolean values, Duration timeout, String delimiter) {
        this(prefix, after, limit, values, timeout, delimiter, false);
    }

    /** Creates options without a delimiter. */
    public ListOptions(String prefix, String after, int limit, boolean values, Duration timeout) {
        this(prefix, after, limit, values, timeout, null);
    }

    /** Returns options that list the keys with the given prefix, without their values. */
    public static ListOptions of(String prefix) {
        return DEFAULT.prefix(prefix);
    }

    /** Sets the prefix of the keys to list. */
    public ListOptions prefix(String start) {
        return new ListOptions(start, after, limit, values, timeout, delimiter, partial, from);
    }

    /**
     * Starts at the given key, which need not exist; null starts at the first key. If {@link #after(String)} is also
     * set, both bounds apply.
     */
    public ListOptions from(String key) {
        return new ListOptions(prefix, after, limit, values, timeout, delimiter, partial, key);
    }

    /** Lists only keys after the given one; null starts at the first key. */
    public ListOptions after(String key) {
        return new ListOptions(prefix, key, limit, values, timeout, delimiter, partial, from);
    }

    /** Sets the maximum number of keys; 0 means no explicit limit. */
    public ListOptions limit(int most) {
        return new ListOptions(prefix, after, most, values, timeout, delimiter, partial, from);
    }

    /** Sets whether entries include their values. */
    public ListOptions values(boolean wanted) {
        return new ListOptions(prefix, after, limit, wanted, timeout, delimiter, partial, from);
    }

    /** Sets the timeout for each page. */
    public ListOptions timeout(Duration most) {
        return new ListOptions(prefix, after, limit, values, most, delimiter, partial, from);
    }

    /**
     * Groups keys by a delimiter, like a directory listing. Keys that contain the separator after the prefix are
     * omitted. Instead, each distinct part up to and including that separator appears once in
     * {@link KeyPage#prefixes()}. The limit counts both keys and prefixes. Null lists all keys.
     */
    public ListOptions delimiter(String separator) {
        return new ListOptions(prefix, after, limit, values, timeout, separator, partial, from);
    }

    /**
     * Sets whether to return a page rather than fail when too few replicas of some keys respond. Such a page contains
     * what the responding nodes hold, and is marked {@link KeyPage#incomplete()}.
     */
    public ListOptions partial(boolean accepted) {
        return new ListOptions(prefix, after, limit, values, timeout, delimiter, accepted, from);
    }
}

package io.kvorum.api;

import java.time.Duration;
import java.util.Objects;

/** Options that select the keys of a {@link Page}. Instances are immutable; each setter returns a modified copy. */
public final class ListOptions {
    private final io.kvorum.client.ListOptions options;
    private final boolean readableOnly;

    private ListOptions(io.kvorum.client.ListOptions options, boolean readableOnly) {
        this.options = options;
        this.readableOnly = readableOnly;
    }

    /**
     * Returns options for the first page of keys with the given prefix, without their values. An empty prefix lists all
     * keys.
     */
    public static ListOptions prefix(String prefix) {
        return new ListOptions(io.kvorum.client.ListOptions.of(Objects.requireNonNull(prefix, "prefix")), false);
    }

    /**
     * Starts at the given key, which need not exist. Null starts at the first key. If {@link #after} is also set, both
     * bounds apply.
     */
    public ListOptions from(String key) {
        return new ListOptions(options.from(key), readableOnly);
    }

    /**
     * Continues after the given key, usually the {@link Page#next()} of the previous page. Null starts at the first
     * key.
     */
    public ListOptions after(String key) {
        return new ListOptions(options.after(key), readableOnly);
    }

    /**
     * Groups keys like a directory listing: keys that contain the delimiter after the prefix are folded into
     * {@link Page#prefixes()}.
     */
    public ListOptions delimiter(String delimiter) {
        return new ListOptions(options.delimiter(delimiter), readableOnly);
    }

    /** Sets the maximum number of keys and prefixes in the page. */
    public ListOptions limit(int most) {
        return new ListOptions(options.limit(most), readableOnly);
    }

    /** Includes the values in the entries. */
    public ListOptions values() {
        return new ListOptions(options.values(true), readableOnly);
    }

    /**
     * Returns what the responding nodes hold, rather than failing, if too few replicas of some keys respond; see
     * {@link Page#isIncomplete()}.
     */
    public ListOptions partial() {
        return new ListOptions(options.partial(true), readableOnly);
    }

    /**
     * Lists the readable keys if the account may read only some with the prefix. Without this, such a list throws a
     * {@link RejectedException}.
     */
    public ListOptions readableOnly() {
        return new ListOptions(options, true);
    }

    /** Sets the timeout for this request, including failover. */
    public ListOptions timeout(Duration timeout) {
        return new ListOptions(options.timeout(timeout), readableOnly);
    }

    boolean isReadableOnly() {
        return readableOnly;
    }

    io.kvorum.client.ListOptions forList() {
        return options;
    }
}

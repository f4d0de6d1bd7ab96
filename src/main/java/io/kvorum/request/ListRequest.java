package io.kvorum.request;

/**
 * A client's request for a page of the keys that have a value.
 *
 * @param options the options of {@link Operation#LIST}
 * @param after list only keys after this one, which need not exist; null for all
 * @param limit the maximum number of keys, at least 1. A page may have fewer even if more follow
 * @param deadlineNanos on this node's monotonic clock
 * @param directory null without a delimiter. If the caller may read only part of the directory, the options have a longer prefix. A
 *     subdirectory that contains {@code after} is omitted
 * @param known null unless the page is for a backup. Entries then have versions, and the known ones may lack their values
 */
public record ListRequest(
        RequestOptions options, String after, int limit, long deadlineNanos, Directory directory, KnownVersions known) {
    /** Creates a request that is not for a backup. */
    public ListRequest(RequestOptions options, String after, int limit, long deadlineNanos, Directory directory) {
        this(options, after, limit, deadlineNanos, directory, null);
    }

    /** Creates a request whose directory follows from the options. */
    public ListRequest(RequestOptions options, String after, int limit, long deadlineNanos) {
        this(options, after, limit, deadlineNanos, Directory.of(options));
    }

    public String prefix() {
        return prefix(options);
    }

    /** The key prefix in these options; empty if there is none. */
    public static String prefix(RequestOptions options) {
        String prefix = options.get(RequestFields.PREFIX);
        return prefix == null ? "" : prefix;
    }

    /** Whether to return a partial page instead of failing when some keys have too few replicas. */
    public boolean partial() {
        return options.isTrue(RequestFields.PARTIAL);
    }

    /** Whether to include the values. */
    public boolean values() {
        return options.isTrue(RequestFields.VALUES);
    }
}

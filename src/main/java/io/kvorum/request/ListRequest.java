package io.kvorum.request;

/**
 * A client's question for a page of the keys that have a value.
 *
 * @param options of {@link Operation#LIST}
 * @param after only keys behind this one, which need not be there; null for all
 * @param limit the most keys, at least 1; a page may have fewer although there are more
 * @param deadlineNanos on this node's monotonic clock
 * @param directory null without a delimiter. Its prefix is shorter than that of the options where the caller may read only a part of
 *     it. A subdirectory that {@code after} lies in is left out
 * @param known null unless the page is for a backup. Entries then have versions, and the known ones may lack their values
 */
public record ListRequest(
        RequestOptions options, String after, int limit, long deadlineNanos, Directory directory, KnownVersions known) {
    /** For a list that is no backup. */
    public ListRequest(RequestOptions options, String after, int limit, long deadlineNanos, Directory directory) {
        this(options, after, limit, deadlineNanos, directory, null);
    }

    /** For all that the options ask for. */
    public ListRequest(RequestOptions options, String after, int limit, long deadlineNanos) {
        this(options, after, limit, deadlineNanos, Directory.of(options));
    }

    /** What the keys begin with. */
    public String prefix() {
        return prefix(options);
    }

    /** What the keys of a list with these options begin with. */
    public static String prefix(RequestOptions options) {
        String prefix = options.get(RequestFields.PREFIX);
        return prefix == null ? "" : prefix;
    }

    /** Whether an answer is better than a failure when some keys have too few replicas. */
    public boolean partial() {
        return options.has(RequestFields.PARTIAL);
    }

    /** Whether the values are wanted too. */
    public boolean values() {
        return options.has(RequestFields.VALUES);
    }
}

package io.kvorum.request;

import java.util.List;

/**
 * A page of keys that have a value, in UTF-8 byte order. With a delimiter, prefixes are sorted in among them.
 *
 * @param next the page's last key or prefix, after which the next page begins; null if there are no more
 * @param incomplete whether some keys had too few replicas, and may be missing, stale or deleted; only with {@code partial}
 */
public record ListAnswer(List<ListEntry> entries, String next, boolean incomplete) {
    /** Creates a page for which every key had enough replicas. */
    public ListAnswer(List<ListEntry> entries, String next) {
        this(entries, next, false);
    }
}

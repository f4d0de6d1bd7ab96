package io.kvorum.client;

import io.kvorum.json.fast.Utf8;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * One page of a list of keys.
 *
 * @param entries the keys, in UTF-8 byte order
 * @param next the argument for {@link ListOptions#after(String)} that fetches the next page, or null on the last page
 * @param partial whether keys may be missing, because {@link KvClient#listReadable} has left some out or the page
 *     is {@code incomplete}
 * @param prefixes the subdirectories, in the same order and each ending in the delimiter; empty unless the list has a
 *     {@link ListOptions#delimiter(String)}
 * @param incomplete whether too few replicas responded for some keys, which may therefore be missing, stale or already
 *     deleted; only possible with {@link ListOptions#partial(boolean)}
 */
public record KeyPage(List<KeyEntry> entries, String next, boolean partial, List<String> prefixes, boolean incomplete) {
    public KeyPage {
        entries = List.copyOf(entries);
        prefixes = List.copyOf(prefixes);
        partial |= incomplete;
    }

    /** Creates a page for which enough replicas of every key responded. */
    public KeyPage(List<KeyEntry> entries, String next, boolean partial, List<String> prefixes) {
        this(entries, next, partial, prefixes, false);
    }

    /** Creates a page of a list without a delimiter. */
    public KeyPage(List<KeyEntry> entries, String next, boolean partial) {
        this(entries, next, partial, List.of());
    }

    /** Creates a page that was not filtered by permissions. */
    public KeyPage(List<KeyEntry> entries, String next) {
        this(entries, next, false);
    }

    /** Returns the keys and prefixes merged in list order. Use {@link KeyEntry#isPrefix()} to tell them apart. */
    public List<KeyEntry> entriesAndPrefixes() {
        if (prefixes.isEmpty()) {
            return entries;
        }
        return Stream.concat(entries.stream(), prefixes.stream().map(KeyEntry::ofPrefix))
                .sorted(Comparator.comparing(KeyEntry::key, Utf8::compare))
                .toList();
    }
}

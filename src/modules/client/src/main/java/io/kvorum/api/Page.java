package io.kvorum.api;

import io.kvorum.client.KeyPage;
import java.util.List;
import java.util.Optional;

/** One page of a list of keys. Immutable. */
public final class Page {
    private final KeyPage page;
    private final List<Entry> entries;

    Page(KeyPage page, Conversion conversion) {
        this.page = page;
        this.entries = page.entries().stream()
                .map(entry -> Entry.of(entry, conversion))
                .toList();
    }

    /** Returns the entries, in the UTF-8 byte order of their keys. */
    public List<Entry> entries() {
        return entries;
    }

    /** Returns the keys of {@link #entries()}. */
    public List<String> keys() {
        return entries.stream().map(Entry::key).toList();
    }

    /** Returns the directories of a list with a {@link ListOptions#delimiter delimiter}. Each ends in the delimiter. */
    public List<String> prefixes() {
        return page.prefixes();
    }

    /**
     * Returns the argument for {@link ListOptions#after} that fetches the next page, or empty on the last page. It is
     * valid on any node, and never expires.
     */
    public Optional<String> next() {
        return Optional.ofNullable(page.next());
    }

    /**
     * Returns whether keys may be missing, because {@link ListOptions#readableOnly} has left some out or the page
     * {@link #isIncomplete is incomplete}.
     */
    public boolean isPartial() {
        return page.partial();
    }

    /**
     * Returns whether too few replicas responded for some keys, which may therefore be missing, stale or already
     * deleted. This is only possible with {@link ListOptions#partial}.
     */
    public boolean isIncomplete() {
        return page.incomplete();
    }
}

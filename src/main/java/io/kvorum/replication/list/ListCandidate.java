package io.kvorum.replication.list;

import io.kvorum.json.fast.Utf8;
import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.list.ListTally.Merged;
import io.kvorum.request.Directory;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A key or subdirectory that may become an entry of a page, according to the members' responses to one
 * {@link KeysRequest}.
 */
sealed interface ListCandidate {
    /** The key or the prefix, by which entries are ordered. */
    String name();

    /** A key that is listed by itself. */
    record Key(Merged merged) implements ListCandidate {
        @Override
        public String name() {
            return merged.key();
        }
    }

    /**
     * A subdirectory in which some member holds a key, or which some member has not scanned to the end.
     *
     * @param isCertain whether the replicas agree on at least one key in the subdirectory
     * @param firstKeys the first key that each member holds in the subdirectory
     */
    record Subdirectory(String name, boolean isCertain, Set<String> firstKeys) implements ListCandidate {}

    /**
     * The candidates in a part of a list, in order.
     *
     * @param directory null for a list without a delimiter
     */
    static List<ListCandidate> of(ListTally.Part part, Directory directory) {
        List<ListCandidate> candidates = new ArrayList<>();
        Set<String> certain = new HashSet<>();
        for (Merged key : part.keys()) {
            String subdirectory = directory == null ? null : directory.subdirectoryOf(key.key());
            if (subdirectory == null) {
                candidates.add(new Key(key));
            } else if (key.isAlike()) {
                certain.add(subdirectory);
            }
        }
        if (directory != null) {
            firstKeys(part, directory)
                    .forEach((name, keys) -> candidates.add(new Subdirectory(name, certain.contains(name), keys)));
            candidates.sort(Comparator.comparing(ListCandidate::name, Utf8::compare));
        }
        return candidates;
    }

    /**
     * The members' first keys, by subdirectory. A key counts here even if its holder is not a replica of it, because it
     * may hide keys that the holder does replicate.
     */
    private static Map<String, Set<String>> firstKeys(ListTally.Part part, Directory directory) {
        Map<String, Set<String>> firstKeys = new HashMap<>();
        String upTo = part.upTo();
        String unfinished = upTo == null ? null : directory.subdirectoryOf(upTo);
        if (unfinished != null) {
            firstKeys.put(unfinished, new TreeSet<>());
        }
        for (ListedPage page : part.pages()) {
            for (ListedKey key : page.keys()) {
                String subdirectory = directory.subdirectoryOf(key.key());
                if (subdirectory != null && (upTo == null || Utf8.compare(subdirectory, upTo) <= 0)) {
                    firstKeys
                            .computeIfAbsent(subdirectory, name -> new TreeSet<>())
                            .add(key.key());
                }
            }
        }
        return firstKeys;
    }
}

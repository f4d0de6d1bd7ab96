package io.kvorum.replication.list;

import io.kvorum.json.fast.Utf8;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.KeysResponse;
import io.kvorum.replication.Layout;
import io.kvorum.ring.Coverage;
import io.kvorum.ring.KeyRanges;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.version.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Merges several nodes' pages of the keys after a cursor into one list. Keys are scattered over the ring, so every node
 * holds some keys of each page. A page is complete once every key has enough replicas among the nodes that responded.
 *
 * <p>The merge stops where the node with the shortest scan stopped, because that node may hold the next key. A key
 * counts as present or absent only if all its responding replicas agree. Otherwise a replica may have missed a delete,
 * which the pages cannot show, so the key must be read. Not thread-safe.
 */
final class ListTally {
    private final String self;
    private final Layout layout;
    private final ToIntFunction<QuorumSpec> required;
    private final Map<String, Source> sources = new HashMap<>();
    private final Map<String, KeyRanges> holding = new HashMap<>();

    /**
     * Creates an empty tally.
     *
     * @param self this node, whose records are the cheapest to get
     * @param layout determines the replicas of each key
     * @param required the number of replicas of each key that must respond
     */
    ListTally(String self, Layout layout, ToIntFunction<QuorumSpec> required) {
        this.self = self;
        this.layout = layout;
        this.required = required;
    }

    /** One node's response, and the merge's position in it. */
    private static final class Source {
        private final KeysResponse response;
        private int at;

        Source(KeysResponse response) {
            this.response = response;
        }

        ListedKey next() {
            return at < response.page().keys().size() ? response.page().keys().get(at) : null;
        }
    }

    /**
     * A key that at least one replica holds.
     *
     * @param entry the key as the holder listed it
     * @param holder one of the replicas that have the key
     * @param isAlike whether all responding replicas agree. If not, the key must be read
     * @param record the holder's record if it came with the holder's page, otherwise null
     */
    record Merged(ListedKey entry, String holder, boolean isAlike, Record record) {
        String key() {
            return entry.key();
        }
    }

    /**
     * A merged part of the list.
     *
     * @param upTo the key at which the part ends; null at the end of the whole list
     * @param pages each node's unfiltered page, including keys beyond {@code upTo} and keys that the node does not
     *     replicate
     */
    record Part(List<Merged> keys, String upTo, List<ListedPage> pages) {}

    /** Adds a node's response. Only the first response of each node counts. */
    void answered(String node, KeysResponse response) {
        if (sources.putIfAbsent(node, new Source(response)) == null) {
            holding.put(node, response.counted(node, layout.ring().placement()));
        }
    }

    /** Whether no node has responded. */
    boolean isEmpty() {
        return sources.isEmpty();
    }

    /**
     * Whether so few members are missing that every key must have enough replicas among the rest. Called after each
     * response.
     */
    boolean isMet() {
        return !layout.isMoving()
                && Coverage.isWholeByCount(layout.ring(), required.applyAsInt(layout.spec()), holding);
    }

    /**
     * Whether every key has enough responding replicas, even if more members are missing than {@link #isMet} allows.
     * Checks the whole ring.
     */
    boolean isMetAllTheSame() {
        return layout.isCoveredBy(holding, required);
    }

    /** Merges the responses as far as the result is certain. Call only once. */
    Part merged() {
        String upTo = upTo();
        List<Merged> keys = new ArrayList<>();
        for (String key = nextKey(); key != null && isWithin(key, upTo); key = nextKey()) {
            Merged merged = merged(key);
            if (merged != null) {
                keys.add(merged);
            }
            for (Source source : sources.values()) {
                if (isAt(source, key)) {
                    source.at++;
                }
            }
        }
        return new Part(
                keys,
                upTo,
                sources.values().stream().map(source -> source.response.page()).toList());
    }

    /** The smallest last key among the nodes that have more keys; null if no node has more. */
    private String upTo() {
        String min = null;
        for (Source source : sources.values()) {
            String last = source.response.page().upTo();
            if (last != null && isWithin(last, min)) {
                min = last;
            }
        }
        return min;
    }

    private static boolean isWithin(String key, String upTo) {
        return upTo == null || Utf8.compare(key, upTo) <= 0;
    }

    private String nextKey() {
        String min = null;
        for (Source source : sources.values()) {
            ListedKey next = source.next();
            if (next != null && isWithin(next.key(), min)) {
                min = next.key();
            }
        }
        return min;
    }

    private static boolean isAt(Source source, String key) {
        ListedKey next = source.next();
        return next != null && next.key().equals(key);
    }

    /** Merges one key. Returns null if no replica has the key, which means that only former replicas listed it. */
    private Merged merged(String key) {
        ListedKey listed = null;
        String holder = null;
        int counted = 0;
        boolean isAlike = true;
        for (String node : layout.replicas(key)) {
            Source source = sources.get(node);
            if (source == null || !holds(node, key)) {
                continue;
            }
            ListedKey candidate = isAt(source, key) ? source.next() : null;
            isAlike &= counted == 0 || isSame(candidate, listed);
            counted++;
            if (candidate != null && !self.equals(holder)) {
                listed = candidate;
                holder = node;
            }
        }
        return holder == null
                ? null
                : new Merged(
                        listed,
                        holder,
                        isAlike,
                        sources.get(holder).response.records().get(key));
    }

    private static boolean isSame(ListedKey one, ListedKey other) {
        boolean both = one != null && other != null;
        return both ? one.dots() == other.dots() : one == null && other == null;
    }

    private boolean holds(String node, String key) {
        KeyRanges held = holding.get(node);
        return held.equals(KeyRanges.ALL) || held.contains(key);
    }
}

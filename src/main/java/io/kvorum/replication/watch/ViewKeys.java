package io.kvorum.replication.watch;

import io.kvorum.json.fast.Utf8;
import io.kvorum.request.ETags;
import io.kvorum.request.ListEntry;
import io.kvorum.request.WatchEvent.Put;
import io.kvorum.storage.journal.Fingerprint;
import io.kvorum.version.Expiry;
import io.kvorum.version.Receipts;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The keys of a view, indexed by name, by their last change, and by expiry. A key that lost its value stays, memory
 * permitting, for the followers that have yet to be told.
 */
final class ViewKeys {
    /**
     * The estimated heap overhead of a key, in addition to its text. The next constant is the overhead of cached
     * values.
     */
    private static final int KEY_BYTES = 400;

    private static final int VALUES_BYTES = 500;

    private final WatchMemory memory;
    private final TreeMap<String, ViewKey> byName = new TreeMap<>(Utf8::compare);
    private final TreeMap<Long, ViewKey> byChange = new TreeMap<>();
    private final TreeSet<ViewKey> byEnd = new TreeSet<>(
            Comparator.comparingLong((ViewKey key) -> key.expiresMillis).thenComparing(key -> key.key));
    /** The keys that lost their value. This set and {@link #cached} are both ordered oldest first. */
    private final Set<ViewKey> gone = new LinkedHashSet<>();

    private final Set<ViewKey> cached = new LinkedHashSet<>();
    private long changes;
    private long floor;
    private long bytes;
    /** The part of {@link #bytes} that cached values take. */
    private long cachedBytes;
    /** The latest {@link ViewKey#aheadAt} of all released keys. Any new key may be one of those keys. */
    private long releasedAheadAt;

    ViewKeys(WatchMemory memory) {
        this.memory = memory;
    }

    /** The position of the last change in the order of changes. */
    long changes() {
        return changes;
    }

    /**
     * The position of the last key that was dropped after losing its value. A follower at an earlier position has
     * missed a delete.
     */
    long floor() {
        return floor;
    }

    int size() {
        return byName.size();
    }

    long bytes() {
        return bytes;
    }

    long cachedBytes() {
        return cachedBytes;
    }

    /** The view's state of the key; null if it has none. */
    ViewKey get(String key) {
        return byName.get(key);
    }

    /** The keys after {@code after}, up to and including {@code upTo}. Null means unbounded. */
    List<ViewKey> between(String after, String upTo) {
        NavigableMap<String, ViewKey> behind = after == null ? byName : byName.tailMap(after, false);
        List<ViewKey> found = new ArrayList<>();
        (upTo == null ? behind : behind.headMap(upTo, true)).forEach((name, key) -> found.add(key));
        return found;
    }

    /**
     * The keys that changed after the given position, in order of change. Valid until the next change. It is no collection,
     * because a stream would first count all of them.
     */
    Iterable<ViewKey> changedAfter(long position) {
        return byChange.tailMap(position, false).values();
    }

    /** The earliest expiry, ignoring the keys that {@link #takeExpired} has taken. */
    long firstEndMillis() {
        return byEnd.isEmpty() ? Expiry.NEVER_MILLIS : byEnd.first().expiresMillis;
    }

    /**
     * Removes the keys with an expired value from the expiry index, and returns them. {@link #update} puts them back.
     */
    List<String> takeExpired(long nowMillis) {
        List<ViewKey> ended =
                byEnd.stream().takeWhile(key -> key.expiresMillis <= nowMillis).toList();
        ended.forEach(byEnd::remove);
        return ended.stream().map(key -> key.key).toList();
    }

    /** Returns the entry of a key that is about to be read, creating it if necessary. */
    ViewKey reserve(String key) {
        return byName.computeIfAbsent(key, first -> {
            ViewKey held = new ViewKey(key);
            held.aheadAt = releasedAheadAt;
            count(bytes(held));
            return held;
        });
    }

    /** Removes an entry that {@link #reserve} created, unless followers need the key. */
    void release(ViewKey key) {
        if (key.changedAt == 0) {
            byName.remove(key.key);
            count(-bytes(key));
            releasedAheadAt = Math.max(releasedAheadAt, key.aheadAt);
        }
    }

    /** Sets {@link ViewKey#aheadAt}. */
    void setAheadAt(ViewKey key, long step) {
        key.aheadAt = step;
    }

    /**
     * Applies the result of a read.
     *
     * @param expired whether a value is missing because it expired
     * @param keepValues whether some follower wants the values
     * @return whether followers can now be sent something new
     */
    boolean update(ViewKey key, Versioned shown, boolean expired, boolean keepValues) {
        long fingerprint = Fingerprint.of(shown);
        List<Sibling> values = shown.values();
        boolean changed = fingerprint != key.fingerprint;
        key.expired = values.isEmpty() && (expired || (key.expired && !changed));
        byEnd.remove(key);
        if (changed) {
            uncache(key);
            key.fingerprint = fingerprint;
            key.put = values.isEmpty() ? null : put(key.key, shown);
            key.expiresMillis = Expiry.NEVER_MILLIS;
            for (Sibling value : values) {
                key.expiresMillis = Math.min(key.expiresMillis, value.expiresMillis());
            }
            moveToEnd(key);
        }
        if (key.expiresMillis != Expiry.NEVER_MILLIS) {
            byEnd.add(key);
        }
        boolean caches = keepValues && key.lacksValues();
        if (caches) {
            cache(key, shown);
        }
        return changed || caches;
    }

    /** Caches the values of a state if it has exactly the writes that the view shows. Any replica's state will do then. */
    void cacheIfShown(ViewKey key, Versioned state) {
        // The timestamps tell the Paxos rounds of one write apart.
        if (key.lacksValues()
                && Fingerprint.of(state) == key.fingerprint
                && ListEntry.of(key.key, state, false).equals(key.put.entry())) {
            cache(key, state);
        }
    }

    private void cache(ViewKey key, Versioned shown) {
        // Receipts are not counted, and may hold a taken value of any size.
        Versioned kept = shown.siblings().size() == 1 ? Receipts.stripped(shown) : shown;
        key.putWithValues = new Put(new ListEntry(key.key, key.put.entry().values(), kept), key.put.etag());
        cached.add(key);
        cachedBytes += valueBytes(key);
        count(valueBytes(key));
    }

    private static Put put(String key, Versioned shown) {
        List<Sibling> values = shown.values();
        return new Put(ListEntry.of(key, shown, false), values.size() == 1 ? ETags.of(values.get(0)) : null);
    }

    private void moveToEnd(ViewKey key) {
        if (key.changedAt != 0) {
            byChange.remove(key.changedAt);
            gone.remove(key);
        }
        key.changedAt = ++changes;
        byChange.put(key.changedAt, key);
        if (!key.hasValue()) {
            gone.add(key);
        }
    }

    /** Drops cached values, oldest first, while the node's views exceed their memory limit. */
    void evictValues() {
        while (memory.isExceeded() && !cached.isEmpty()) {
            uncache(cached.iterator().next());
        }
    }

    private void uncache(ViewKey key) {
        if (key.putWithValues != null) {
            cached.remove(key);
            cachedBytes -= valueBytes(key);
            count(-valueBytes(key));
            key.putWithValues = null;
        }
    }

    /**
     * Drops the keys without a value whose last change is at or before the given position.
     *
     * @param inUse keys that are being read. They keep their entries until {@link #release}
     */
    void dropGone(long upTo, Set<String> inUse) {
        while (!gone.isEmpty() && gone.iterator().next().changedAt <= upTo) {
            ViewKey key = gone.iterator().next();
            gone.remove(key);
            byChange.remove(key.changedAt);
            floor = key.changedAt;
            key.changedAt = 0;
            if (!inUse.contains(key.key)) {
                release(key);
            }
        }
    }

    /** Releases all memory when the view closes. */
    void close() {
        count(-bytes);
    }

    private static long bytes(ViewKey key) {
        return KEY_BYTES + 2L * key.key.length();
    }

    private static long valueBytes(ViewKey key) {
        return VALUES_BYTES + key.putWithValues.entry().valueBytes();
    }

    private void count(long more) {
        bytes += more;
        memory.add(more);
    }
}

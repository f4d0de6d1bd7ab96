package io.kvorum.storage.journal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A map keyed by filters that finds the filters matching a key without scanning all the others. Used by one thread at a
 * time.
 */
public final class KeyFilterMap<V> {
    private final Map<KeyFilter, V> all = new LinkedHashMap<>();
    private final Map<String, V> keys = new HashMap<>();
    private final TreeMap<String, V> prefixes = new TreeMap<>();

    /** Returns the filter's value, or null if the filter is not in the map. */
    public V get(KeyFilter filter) {
        return all.get(filter);
    }

    /** Adds or replaces a value, and moves it to the end of {@link #values}. */
    public void put(KeyFilter filter, V value) {
        all.remove(filter);
        all.put(filter, value);
        (filter.exact() ? keys : prefixes).put(filter.prefix(), value);
    }

    public void remove(KeyFilter filter) {
        all.remove(filter);
        (filter.exact() ? keys : prefixes).remove(filter.prefix());
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Returns an unmodifiable view of the values, in the order in which they were last put. */
    public Collection<V> values() {
        return Collections.unmodifiableCollection(all.values());
    }

    /** The values of all filters that match the key. */
    public List<V> matching(String key) {
        List<V> found = new ArrayList<>(0);
        V exact = keys.get(key);
        if (exact != null) {
            found.add(exact);
        }
        String prefix = prefixes.floorKey(key);
        while (prefix != null) {
            if (key.startsWith(prefix)) {
                found.add(prefixes.get(prefix));
                prefix = prefixes.lowerKey(prefix);
            } else {
                // No longer prefix of the key can be in the map, because it would sort between this candidate and the
                // key.
                prefix = prefixes.floorKey(commonPrefix(key, prefix));
            }
        }
        return found;
    }

    private static String commonPrefix(String one, String other) {
        int length = 0;
        while (length < one.length() && length < other.length() && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return one.substring(0, length);
    }
}

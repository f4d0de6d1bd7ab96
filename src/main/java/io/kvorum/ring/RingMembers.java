package io.kvorum.ring;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The nodes of a ring and their zones, which is all that {@link Placement} needs to build the ring.
 *
 * @param ids the node ids in any order; they are stored sorted and without duplicates
 * @param zones the zones by node id; empty if the ring does not use zones. Nodes without an entry together form one
 *     more zone
 */
public record RingMembers(List<String> ids, Map<String, String> zones) {
    /** No nodes. On their ring, no key has a replica. */
    public static final RingMembers NONE = new RingMembers(List.of());

    public RingMembers {
        TreeSet<String> distinct = new TreeSet<>(ids);
        SortedMap<String, String> own = new TreeMap<>(zones);
        own.keySet().retainAll(distinct);
        ids = List.copyOf(distinct);
        zones = Collections.unmodifiableSortedMap(own);
    }

    /** Members without zones. */
    public RingMembers(List<String> ids) {
        this(ids, Map.of());
    }

    /** The node's zone, or the empty string if it has none. */
    public String zoneOf(String id) {
        return zones.getOrDefault(id, "");
    }

    public boolean contains(String id) {
        return Collections.binarySearch(ids, id) >= 0;
    }

    public int size() {
        return ids.size();
    }

    public boolean isEmpty() {
        return ids.isEmpty();
    }
}

package io.kvorum.ring;

import java.util.List;
import java.util.TreeSet;

/**
 * The nodes of a ring, with all that {@link Placement} has to know of them to make it.
 *
 * @param ids given in any order; kept sorted, each once
 */
public record RingMembers(List<String> ids) {
    /** Their ring gives no key to anybody. */
    public static final RingMembers NONE = new RingMembers(List.of());

    public RingMembers {
        ids = List.copyOf(new TreeSet<>(ids));
    }

    public int size() {
        return ids.size();
    }

    public boolean isEmpty() {
        return ids.isEmpty();
    }
}

package io.kvorum.recipe;

import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * What one request has changed in the items of a session.
 *
 * @param assigned the items that were given another object. They count as changed even if they kept their value
 */
record KvSessionChanges(Map<String, Buffer> before, Map<String, Buffer> after, Set<String> assigned) {
    Map<String, Buffer> applyTo(Map<String, Buffer> stored) {
        Map<String, Buffer> items = new LinkedHashMap<>(stored);
        items.keySet()
                .removeIf(name -> !after.containsKey(name) && (before.containsKey(name) || assigned.contains(name)));
        after.forEach((name, item) -> {
            // An item that kept its value does not undo a removal, which may be a logout.
            if (!item.equals(before.get(name)) || (assigned.contains(name) && stored.containsKey(name))) {
                items.put(name, item);
            }
        });
        return items;
    }

    /** For a session that has left its id. Of what the request has loaded, even if it changed that in place, only the survivors remain. */
    Map<String, Buffer> applyToSurvivors(Set<String> survivors) {
        Map<String, Buffer> items = new LinkedHashMap<>(after);
        before.forEach((name, item) -> {
            if (!survivors.contains(name) && (!assigned.contains(name) || item.equals(after.get(name)))) {
                items.remove(name);
            }
        });
        return items;
    }
}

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
            boolean isChanged = assigned.contains(name) || !item.equals(before.get(name));
            // The removal of an item may be a logout, so only a new value undoes it.
            if (isNewValue(name) || (isChanged && stored.containsKey(name))) {
                items.put(name, item);
            }
        });
        return items;
    }

    /** For a session that has left its id. A loaded item survives only if the successor has it with the same value. */
    Map<String, Buffer> applyToSurvivors(Map<String, Buffer> successor) {
        Map<String, Buffer> survivors = new LinkedHashMap<>(before);
        survivors.entrySet().retainAll(successor.entrySet());
        return applyTo(survivors);
    }

    /** False for an item that was changed in place, or was assigned the value that it had. */
    private boolean isNewValue(String name) {
        return !before.containsKey(name)
                || (assigned.contains(name) && !before.get(name).equals(after.get(name)));
    }
}

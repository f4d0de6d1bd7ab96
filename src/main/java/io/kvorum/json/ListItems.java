package io.kvorum.json;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.IntStream;

/** Pairs the items of two versions of a list, in linear time. */
final class ListItems {
    static final int NONE = -1;

    private ListItems() {}

    /** For each item of {@code after}, the index of an equal one in {@code before}, or {@link #NONE}. No index occurs twice. */
    static <T> int[] match(List<T> before, List<T> after) {
        int[] matches = new int[after.size()];
        int start = 0;
        int beforeEnd = before.size();
        int afterEnd = after.size();
        // As in a diff, the common ends are paired first, which tells equal items apart by their place.
        for (; start < Math.min(beforeEnd, afterEnd) && before.get(start).equals(after.get(start)); start++) {
            matches[start] = start;
        }
        while (start < Math.min(beforeEnd, afterEnd)
                && before.get(beforeEnd - 1).equals(after.get(afterEnd - 1))) {
            matches[--afterEnd] = --beforeEnd;
        }
        Map<T, Queue<Integer>> unpaired = new HashMap<>();
        for (int i = start; i < beforeEnd; i++) {
            unpaired.computeIfAbsent(before.get(i), first -> new ArrayDeque<>(1))
                    .add(i);
        }
        for (int i = start; i < afterEnd; i++) {
            Queue<Integer> equal = unpaired.get(after.get(i));
            matches[i] = equal == null || equal.isEmpty() ? NONE : equal.remove();
        }
        return matches;
    }

    /**
     * For each item that a type has read, the stored item that it came from. A set changes their order, so they are paired by the members
     * that the type has left as they were. An item without a partner stands for itself.
     */
    static List<JsonText> origins(List<JsonText> stored, List<JsonText> read) {
        if (stored.size() != read.size()) {
            return read;
        }
        List<Map<String, JsonText>> storedKeys = members(stored);
        List<Map<String, JsonText>> readKeys = members(read);
        // The hashes of a member's values cancel out if both lists have the same ones, in any order.
        Map<String, Long> balances = new HashMap<>();
        addHashes(storedKeys, 1, balances);
        addHashes(readKeys, -1, balances);
        for (List<Map<String, JsonText>> keys : List.of(storedKeys, readKeys)) {
            keys.forEach(key -> key.keySet().removeIf(name -> balances.get(name) != 0));
        }
        int[] matches = match(storedKeys, readKeys);
        return IntStream.range(0, matches.length)
                .mapToObj(i -> matches[i] == NONE ? read.get(i) : stored.get(matches[i]))
                .toList();
    }

    private static void addHashes(List<Map<String, JsonText>> items, long sign, Map<String, Long> balances) {
        items.forEach(item -> item.forEach((name, value) -> balances.merge(name, sign * value.hashCode(), Long::sum)));
    }

    /** Any other item than an object counts as one member. */
    private static List<Map<String, JsonText>> members(List<JsonText> items) {
        List<Map<String, JsonText>> members = new ArrayList<>(items.size());
        items.forEach(item -> members.add(item.isObject() ? item.members() : new HashMap<>(Map.of("", item))));
        return members;
    }
}

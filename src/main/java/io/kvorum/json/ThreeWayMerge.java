package io.kvorum.json;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Applies a typed update to the stored document. A type drops the members that it does not know, and rounds numbers. So the <em>base</em>,
 * which is the function's argument as JSON, is compared with its result, and only that difference is written.
 */
public final class ThreeWayMerge {
    private final MemberProbe probe;

    /** Whether a changed list keeps the stored form of its unchanged items. */
    private final boolean mergesLists;

    private ThreeWayMerge(MemberProbe probe, boolean mergesLists) {
        this.probe = probe;
        this.mergesLists = mergesLists;
    }

    /** Returns a document that the type reads like {@code changed}, and that is otherwise as {@code stored}. */
    public static String merge(String stored, String base, String changed, RoundTrip type) {
        if (stored.equals(base)) {
            return changed;
        }
        try {
            String merged = apply(stored, base, changed, type, true);
            String reread = merged.equals(changed) ? changed : type.apply(merged);
            if (reread.equals(changed)) {
                return merged;
            }
            // What was kept can change the meaning: a new subtype may read it, or a missing member may get a random
            // default.
            String wanted = type.apply(changed);
            String corrected = apply(merged, reread, wanted, type, false);
            if (type.apply(corrected).equals(wanted)) {
                return corrected;
            }
            // The type converts an old form as it reads, or no two of its readings are alike.
            String rewritten = besideUnknownMembers(stored, base, changed);
            return type.apply(rewritten).equals(wanted) || !type.apply(changed).equals(wanted) ? rewritten : changed;
        } catch (IOException | RuntimeException unreadable) {
            // The stored text is not strict JSON, or the type refuses the mixture. The function's result must stay
            // readable.
            return changed;
        }
    }

    private static String besideUnknownMembers(String stored, String base, String changed) {
        if (!Stream.of(stored, base, changed).allMatch(text -> JsonText.of(text).isObject())) {
            return changed;
        }
        Map<String, JsonText> members = JsonText.of(stored).members();
        members.keySet().removeAll(JsonText.of(base).members().keySet());
        members.putAll(JsonText.of(changed).members());
        return JsonText.object(members).toString();
    }

    private static String apply(String stored, String base, String changed, RoundTrip type, boolean mergesLists) {
        return base.equals(changed)
                ? stored
                : new ThreeWayMerge(new MemberProbe(type, base), mergesLists)
                        .mergeValue(JsonText.of(stored), JsonText.of(base), JsonText.of(changed))
                        .toString();
    }

    /** The first two are null for a member that they lack. */
    private JsonText mergeValue(JsonText stored, JsonText base, JsonText changed) {
        if (stored == null || base == null || stored.equals(base)) {
            return changed;
        }
        if (changed.equals(base)) {
            return stored;
        }
        if (stored.isObject() && base.isObject() && changed.isObject()) {
            return mergeObject(stored, base.members(), changed.members());
        }
        return mergesLists && stored.isArray() && base.isArray() && changed.isArray()
                ? mergeList(stored.items(), base.items(), changed.items())
                : changed;
    }

    private JsonText mergeObject(JsonText stored, Map<String, JsonText> base, Map<String, JsonText> changed) {
        Map<String, JsonText> merged = stored.members();
        boolean hadAliases = removeAliases(stored, merged, base, changed);
        merged.keySet().removeIf(name -> base.containsKey(name) && !changed.containsKey(name));
        for (Map.Entry<String, JsonText> member : changed.entrySet()) {
            String name = member.getKey();
            // A default that the type has filled in is no change.
            if (hadAliases || !member.getValue().equals(base.get(name))) {
                merged.put(name, mergeValue(merged.get(name), base.get(name), member.getValue()));
            }
        }
        // The order of a LinkedHashMap can matter to its application.
        if (!commonNames(base, changed).equals(commonNames(changed, base))) {
            commonNames(changed, merged).forEach(name -> merged.put(name, merged.remove(name)));
        }
        return JsonText.object(merged);
    }

    private static List<String> commonNames(Map<String, JsonText> ordered, Map<String, JsonText> other) {
        return ordered.keySet().stream().filter(other::containsKey).toList();
    }

    /** A member that the type reads under an old name could hide its change. Returns whether such names were removed. */
    private boolean removeAliases(
            JsonText object, Map<String, JsonText> stored, Map<String, JsonText> base, Map<String, JsonText> changed) {
        Set<String> known = new HashSet<>(base.keySet());
        known.addAll(changed.keySet());
        Set<String> unknown = new HashSet<>(stored.keySet());
        unknown.removeAll(known);
        boolean mayBeHidden = known.stream()
                .filter(name -> !Objects.equals(base.get(name), changed.get(name)))
                .anyMatch(name -> !stored.containsKey(name) || stored.get(name).equals(changed.get(name)));
        return mayBeHidden
                && probe.readsAny(object, known, unknown)
                && stored.keySet()
                        .removeIf(name -> unknown.contains(name) && probe.readsAny(object, known, Set.of(name)));
    }

    private static JsonText mergeList(List<JsonText> stored, List<JsonText> base, List<JsonText> changed) {
        List<JsonText> origins = ListItems.origins(stored, base);
        int[] matches = ListItems.match(base, changed);
        for (int i = 0; i < matches.length; i++) {
            if (matches[i] != ListItems.NONE) {
                changed.set(i, origins.get(matches[i]));
            } else if (i < base.size()) {
                // A changed item cannot be told from a new one, so it inherits no member.
                changed.set(i, withStoredDigits(origins.get(i), base.get(i), changed.get(i)));
            }
        }
        return JsonText.array(changed);
    }

    /** Undoes only the rounding of unchanged numbers to a double. */
    private static JsonText withStoredDigits(JsonText stored, JsonText base, JsonText changed) {
        if (stored == null || base == null || stored.equals(base)) {
            return changed;
        }
        if (stored.isObject() && base.isObject() && changed.isObject()) {
            Map<String, JsonText> storedMembers = stored.members();
            Map<String, JsonText> baseMembers = base.members();
            Map<String, JsonText> members = changed.members();
            members.replaceAll(
                    (name, value) -> withStoredDigits(storedMembers.get(name), baseMembers.get(name), value));
            return JsonText.object(members);
        }
        if (stored.isArray() && base.isArray() && changed.isArray()) {
            List<JsonText> storedItems = stored.items();
            List<JsonText> baseItems = base.items();
            List<JsonText> items = changed.items();
            for (int i = 0; i < Math.min(items.size(), Math.min(storedItems.size(), baseItems.size())); i++) {
                items.set(i, withStoredDigits(storedItems.get(i), baseItems.get(i), items.get(i)));
            }
            return JsonText.array(items);
        }
        boolean isRounded = stored.isNumber()
                && changed.equals(base)
                && Double.toString(Double.parseDouble(stored.toString())).equals(base.toString());
        return isRounded ? stored : changed;
    }
}

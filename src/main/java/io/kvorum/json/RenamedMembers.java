package io.kvorum.json;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Notices a document that was stored before a primitive field of its type was renamed. That field would silently read as 0 or false. */
public final class RenamedMembers {
    /** Some mappers write numbers as strings. */
    private static final Pattern PRIMITIVE_DEFAULT = Pattern.compile("\"?(false|0|0\\.0)\"?");

    private final MemberProbe probe;

    private RenamedMembers(MemberProbe probe) {
        this.probe = probe;
    }

    /** Throws {@link IllegalArgumentException} if the type ignores a member of some object, and invents a 0 or false in the same one. */
    public static void requireNone(String stored, RoundTrip type) {
        String read;
        try {
            read = type.apply(stored);
        } catch (IOException | RuntimeException cannotEncode) {
            // A type that is only ever read shows nothing to compare.
            return;
        }
        new RenamedMembers(new MemberProbe(type, read)).check(JsonText.of(stored), JsonText.of(read));
    }

    private void check(JsonText stored, JsonText read) {
        if (read == null || stored.equals(read)) {
            return;
        }
        if (stored.isObject() && read.isObject()) {
            checkObject(stored, stored.members(), read.members());
        } else if (stored.isArray() && read.isArray()) {
            List<JsonText> readItems = read.items();
            List<JsonText> origins = ListItems.origins(stored.items(), readItems);
            for (int i = 0; i < origins.size(); i++) {
                check(origins.get(i), readItems.get(i));
            }
        }
    }

    private void checkObject(JsonText object, Map<String, JsonText> stored, Map<String, JsonText> read) {
        stored.forEach((name, value) -> check(value, read.get(name)));
        List<String> unwritten = namesOnlyIn(stored, read);
        Predicate<String> isRead = name -> probe.readsAny(object, read.keySet(), Set.of(name));
        List<String> defaults = namesOnlyIn(read, stored).stream()
                .filter(name -> !unwritten.isEmpty() && isPrimitiveDefault(read.get(name)) && isRead.test(name))
                .toList();
        if (defaults.isEmpty()) {
            return;
        }
        // A 0 that is stored under an alias is not invented.
        long aliased = unwritten.stream()
                .filter(name -> isPrimitiveDefault(stored.get(name)) && isRead.test(name))
                .count();
        Optional<String> ignored = unwritten.stream().filter(isRead.negate()).findFirst();
        if (ignored.isPresent() && defaults.size() > aliased) {
            throw new IllegalArgumentException("The type ignores the stored member \"" + ignored.get()
                    + "\", and would invent 0 or false for " + defaults
                    + ". If you have renamed a field, add its old name as an alias");
        }
    }

    private static List<String> namesOnlyIn(Map<String, JsonText> members, Map<String, JsonText> others) {
        return members.keySet().stream()
                .filter(name -> !others.containsKey(name))
                .toList();
    }

    private static boolean isPrimitiveDefault(JsonText value) {
        return PRIMITIVE_DEFAULT.matcher(value.toString()).matches();
    }
}

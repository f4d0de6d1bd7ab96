package io.kvorum.json;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds out whether a type reads a member. Its output cannot tell: it lacks an alias, and has a getter without a field. No mapper has a
 * common way to ask, so this spoils the member in a copy of the document, and sees whether the type notices.
 */
final class MemberProbe {
    /** Each probe converts the whole document. */
    private static final int MAX_PROBES = 100;

    private static final JsonText SPOILED = JsonText.of("[[\"probe\"]]");

    private final RoundTrip type;
    private final String unspoiled;

    /** By the names that the type writes for an object, and those that were spoiled. So the items of a list share their probes. */
    private final Map<List<Set<String>>, Boolean> answers = new HashMap<>();

    /** @param unspoiled the document after a round trip */
    MemberProbe(RoundTrip type, String unspoiled) {
        this.type = type;
        this.unspoiled = unspoiled;
    }

    /**
     * Whether the type reads any of these names in an object of the document. False once the probes are used up.
     *
     * @param written the names that the type writes for that object
     */
    boolean readsAny(JsonText object, Set<String> written, Set<String> names) {
        List<Set<String>> question = List.of(written, names);
        if (!names.isEmpty() && answers.size() < MAX_PROBES) {
            answers.computeIfAbsent(question, first -> notices(object, names));
        }
        return answers.getOrDefault(question, false);
    }

    private boolean notices(JsonText object, Set<String> names) {
        Map<String, JsonText> members = object.members();
        names.forEach(name -> members.put(name, SPOILED));
        try {
            // A type that reads a clock or draws an id differs each time, so only its refusal counts.
            return !type.apply(object.documentWith(JsonText.object(members))).equals(unspoiled)
                    && type.apply(object.documentWith(object)).equals(unspoiled);
        } catch (IOException | RuntimeException refused) {
            return true;
        }
    }
}

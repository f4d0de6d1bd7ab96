package io.kvorum.replication.explain;

import io.kvorum.replication.explain.Explanation.Replica;
import io.kvorum.replication.explain.Explanation.State;
import io.kvorum.replication.explain.Findings.Reason;
import io.kvorum.text.ListFormat;
import io.kvorum.version.Sibling;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The short text of an explanation: whether the replicas agree, what a read would return, and what will repair each
 * stale replica.
 */
final class ExplanationText {
    /** A value that the summary can quote: short, on one line, and without invisible characters. */
    private static final Pattern QUOTABLE = Pattern.compile("[^\\p{C}\\p{Zl}\\p{Zp}]{0,40}");

    private ExplanationText() {}

    static String of(Explanation told) {
        Map<String, List<Replica>> alike = new LinkedHashMap<>();
        for (Replica replica : told.replicas()) {
            if (replica.state() != State.CURRENT) {
                alike.computeIfAbsent(trouble(replica, told, false), trouble -> new ArrayList<>())
                        .add(replica);
            }
        }
        StringBuilder text = new StringBuilder(agreement(told)).append(": ").append(read(told));
        for (List<Replica> group : alike.values()) {
            text.append(". ").append(names(group)).append(trouble(group.get(0), told, group.size() > 1));
        }
        return text.append('.').toString();
    }

    private static String names(List<Replica> group) {
        return ListFormat.format(group.stream().map(Replica::id).toList());
    }

    private static String agreement(Explanation told) {
        int all = told.replicas().size();
        int current = told.in(State.CURRENT).size();
        return switch (told.agreement()) {
            case AGREE ->
                all == 1
                        ? "The key has one replica"
                        : all == 2 ? "Both replicas agree" : "All " + all + " replicas agree";
            case DIFFER -> "The replicas differ";
            case UNKNOWN ->
                current == 0
                        ? "No replica answered"
                        : current + " of " + all + " replicas answered" + (current == 1 ? "" : ", and they agree");
        };
    }

    private static String read(Explanation told) {
        List<Sibling> values = told.merged().state().shownAt(told.atMillis()).values();
        String answer =
                switch (told.read().outcome()) {
                    case VALUE -> "return " + value(values.get(0), told.merged());
                    case SIBLINGS -> "return " + values.size() + " siblings";
                    case DELETED -> "find that the key was deleted";
                    case EXPIRED -> "find that the value has expired";
                    case ABSENT -> "find no value";
                    case UNAVAILABLE -> "fail for lack of a quorum";
                };
        return "a read would " + answer + (told.read().mayBeStale() ? " unless it reaches only stale replicas" : "");
    }

    private static String value(Sibling value, Excerpt merged) {
        String text = value.value().asText();
        if (text != null && QUOTABLE.matcher(text).matches()) {
            return value.value().isJson()
                    ? text
                    : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        }
        int size = merged.size(value);
        return "a value of " + size + (size == 1 ? " byte" : " bytes");
    }

    private static String trouble(Replica replica, Explanation told, boolean several) {
        String is = several ? " are" : " is";
        String it = several ? "them" : "it";
        String state = replica.state() == State.STALE
                ? is + " stale"
                : replica.silence().reason() == Reason.NOT_READY ? is + " not ready" : " did not answer";
        if (replica.mend() == null) {
            return state;
        }
        return state
                + switch (replica.mend()) {
                    case HINT -> ", and a hint stored on " + keeper(replica, told) + " will repair " + it;
                    case MOVE -> " and will be updated by the layout change now in progress";
                    case READ_REPAIR -> ", and the next read or anti-entropy run will repair " + it;
                };
    }

    private static String keeper(Replica replica, Explanation told) {
        return told.hints().stream()
                .filter(hint -> Judge.mends(hint, replica.id(), told.merged()))
                .findFirst()
                .orElseThrow()
                .keeper();
    }
}

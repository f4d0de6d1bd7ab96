package io.kvorum.sim.scenarios;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Collects a scenario's commands and their output. To keep the text stable, timestamps become t1, t2 and so on, in ascending order. */
final class Transcript {
    private static final Pattern TIMESTAMP = Pattern.compile("\\d{13}\\.\\d{5}");

    private final List<String> lines = new ArrayList<>();

    void copy(String line) {
        lines.add(line);
    }

    void output(String line) {
        lines.add("  " + line);
    }

    void message(String from, String to, String text) {
        output("%-6s -> %-6s  %s".formatted(from, to, text));
    }

    /** Runs the action without recording its output. */
    void suppressOutput(Runnable action) {
        int before = lines.size();
        action.run();
        lines.subList(before, lines.size()).clear();
    }

    @Override
    public String toString() {
        String text = String.join("\n", lines) + "\n";
        List<String> ascending = TIMESTAMP
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .distinct()
                .sorted()
                .toList();
        return TIMESTAMP.matcher(text).replaceAll(found -> "t" + (ascending.indexOf(found.group()) + 1));
    }
}

package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Counts the events that a test has exercised, such as faults, rare code paths and outcomes. A check proves nothing about a case that
 * never occurred, so tests require the important events with {@link #requireAll}. Thread-safe.
 */
public final class Coverage {
    private final SortedMap<String, Long> counts = new TreeMap<>();

    public void count(String event) {
        add(event, 1);
    }

    public synchronized void add(String event, long times) {
        counts.merge(event, times, Long::sum);
    }

    /** Adds the counts of another run. */
    public void addAll(Coverage other) {
        other.copy().forEach(this::add);
    }

    private synchronized SortedMap<String, Long> copy() {
        return new TreeMap<>(counts);
    }

    /** Returns how often the event occurred. */
    public synchronized long times(String event) {
        return counts.getOrDefault(event, 0L);
    }

    /** Asserts that each of the events was recorded. */
    public void requireAll(String... events) {
        assertThat(copy().keySet()).as("what happened").contains(events);
    }

    /** Prints all counts under a title. */
    public void print(String title) {
        System.out.println(title + "\n" + this);
    }

    /** Formats the counts one per line, sorted by event. */
    @Override
    public String toString() {
        return copy().entrySet().stream()
                .map(entry -> String.format(Locale.ROOT, "%,12d %s", entry.getValue(), entry.getKey()))
                .collect(Collectors.joining("\n"));
    }

    /** Returns how thorough the exhaustive tests are: 1, unless {@code -Dkvorum.matrix.depth} or the {@code proof} profile raises it. */
    public static int depth() {
        return Integer.getInteger("kvorum.matrix.depth", 1);
    }

    /** Picks a test budget: the first value at depth 1, and the second at any greater depth. */
    public static int byDepth(int shallow, int deep) {
        return depth() > 1 ? deep : shallow;
    }
}

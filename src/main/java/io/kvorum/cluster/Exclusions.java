package io.kvorum.cluster;

import io.kvorum.version.WholeNumber;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a node knows of the members that were excluded, so that the others could purge without them. A member is
 * <i>excluded</i> while its number is above the number that it has passed. Both numbers only grow, and every call
 * between nodes spreads them, as in {@code node3=2/1}.
 *
 * <p>Immutable; callable from any thread.
 */
public final class Exclusions {

    public static final Exclusions NONE = new Exclusions(new TreeMap<>());

    private final SortedMap<String, Entry> entries;
    private final String header;
    private final boolean excludesAny;

    /**
     * The exclusions of one member. Other nodes learn only the first two numbers from a call.
     *
     * @param number the number of its latest exclusion
     * @param passed the number with which its last finished check began
     * @param compared the latest number under which this node has fetched what its fellow replicas held
     * @param forgotten up to this number, this node cannot tell what was purged: it has lost data, or the members changed
     */
    public record Entry(long number, long passed, long compared, long forgotten) {

        private static final Entry NEVER = new Entry(0, 0, 0, 0);

        private Entry max(Entry other) {
            return new Entry(
                    Math.max(number, other.number),
                    Math.max(passed, other.passed),
                    Math.max(compared, other.compared),
                    Math.max(forgotten, other.forgotten));
        }
    }

    private Exclusions(SortedMap<String, Entry> entries) {
        this.entries = entries;
        this.header = entries.isEmpty() ? null : format(entry -> entry.number + "/" + entry.passed);
        this.excludesAny = entries.keySet().stream().anyMatch(this::excludes);
    }

    public Entry of(String node) {
        return entries.getOrDefault(node, Entry.NEVER);
    }

    public boolean excludes(String node) {
        return of(node).number > of(node).passed;
    }

    public boolean excludesAny() {
        return excludesAny;
    }

    /** The nodes that have ever been excluded, sorted. */
    public List<String> nodes() {
        return List.copyOf(entries.keySet());
    }

    public Exclusions withNumber(String node, long number) {
        return raise(node, new Entry(number, 0, 0, 0));
    }

    public Exclusions withPassed(String node, long number) {
        return raise(node, new Entry(number, number, 0, 0));
    }

    public Exclusions withCompared(String node, long number) {
        return raise(node, new Entry(number, 0, number, 0));
    }

    /** These exclusions, for a node that can no longer tell what was purged under any of them. */
    public Exclusions forgetting() {
        Exclusions all = this;
        for (String node : nodes()) {
            all = all.raise(node, new Entry(0, 0, 0, of(node).number));
        }
        return all;
    }

    /** Adopts what another node states of all nodes but this one, which alone knows what its files have passed. */
    public Exclusions learning(Exclusions stated, String self) {
        Exclusions all = this;
        for (String node : stated.nodes()) {
            if (!node.equals(self)) {
                all = all.raise(node, new Entry(stated.of(node).number, stated.of(node).passed, 0, 0));
            }
        }
        return all;
    }

    private Exclusions raise(String node, Entry to) {
        Entry raised = of(node).max(to);
        if (raised.equals(of(node))) {
            return this;
        }
        SortedMap<String, Entry> changed = new TreeMap<>(entries);
        changed.put(node, raised);
        return new Exclusions(changed);
    }

    /** Whether a header states just what this node knows. This check is cheap, because it runs for every call. */
    public boolean agree(String headerOrNull) {
        return Objects.equals(header, headerOrNull);
    }

    /** Whether neither this node nor the sender of the header knows of any node that is excluded now. Cheap, like {@link #agree}. */
    public boolean countsAll(String headerOrNull) {
        return !excludesAny && agree(headerOrNull);
    }

    /**
     * The node whose exclusion keeps a call or a response from counting; null if it counts.
     *
     * @param headerOrNull what the peer has stated in that call or response
     * @param checker a node that may be excluded if it knows so, because this call belongs to its check; may be null
     */
    public String obstacle(String self, String peer, String headerOrNull, String checker) {

        Exclusions stated = ofHeader(headerOrNull);
        if (isBarred(self, this, stated, checker)) {
            return self;
        }
        return isBarred(peer, stated, this, checker) ? peer : null;
    }

    private static boolean isBarred(String node, Exclusions its, Exclusions others, String checker) {
        return its.excludes(node) ? !node.equals(checker) : others.of(node).number > its.of(node).passed;
    }

    /** What this node states in its calls and responses; null if no member was ever excluded. */
    public String header() {
        return header;
    }

    /** Parses a header. One that is absent or unreadable states nothing, so its sender has passed no number. */
    public static Exclusions ofHeader(String headerOrNull) {
        try {
            return headerOrNull == null ? NONE : parse(headerOrNull);
        } catch (IllegalArgumentException unreadable) {
            return NONE;
        }
    }

    /**
     * Parses the output of {@link #toString} or {@link #header}.
     *
     * @throws IllegalArgumentException if the text has any other form
     */
    public static Exclusions parse(String text) {
        SortedMap<String, Entry> entries = new TreeMap<>();
        for (String part : text.split(",", -1)) {
            int equals = part.lastIndexOf('=');
            long[] numbers = Stream.of(part.substring(equals + 1).split("/", -1))
                    .mapToLong(WholeNumber::parse)
                    .toArray();
            boolean isWhole = numbers.length == 4;
            if (equals < 1
                    || !(isWhole || numbers.length == 2)
                    || Arrays.stream(numbers).anyMatch(n -> n < 0)) {
                throw new IllegalArgumentException("expected exclusions such as node3=2/1, got \"" + text + "\"");
            }
            entries.put(
                    part.substring(0, equals),
                    new Entry(numbers[0], numbers[1], isWhole ? numbers[2] : 0, isWhole ? numbers[3] : 0));
        }
        return new Exclusions(entries);
    }

    private String format(Function<Entry, String> numbers) {
        return entries.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + numbers.apply(entry.getValue()))
                .collect(Collectors.joining(","));
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Exclusions other && entries.equals(other.entries);
    }

    @Override
    public int hashCode() {
        return entries.hashCode();
    }

    @Override
    public String toString() {
        return format(entry -> entry.number + "/" + entry.passed + "/" + entry.compared + "/" + entry.forgotten);
    }
}

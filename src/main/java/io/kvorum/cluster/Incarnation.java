package io.kvorum.cluster;

import io.kvorum.port.Entropy;
import io.kvorum.version.WholeNumber;
import java.util.Optional;

/**
 * One start of a node with its data directory, written as {@code 2-17-5f0c2a9be1d34c77}. Nodes state their incarnation
 * in every call. A node cannot tell by itself that its disk was replaced or rolled back, but a peer can: it remembers
 * an incarnation that the node does not.
 *
 * @param generation grows whenever the node finds out that it has lost data; at least 1
 * @param starts grows with each start in this generation, and every few seconds while the node writes; at least 1
 * @param mark sixteen random hex digits that are unique to this start
 */
public record Incarnation(long generation, long starts, String mark) {
    private static final int MARK_DIGITS = 16;

    public Incarnation {
        boolean hex = mark.length() == MARK_DIGITS
                && mark.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'));
        if (generation < 1 || starts < 1 || !hex) {
            throw malformed(generation + "-" + starts + "-" + mark);
        }
    }

    /** The first start with an empty data directory. */
    public static Incarnation first(Entropy entropy) {
        return new Incarnation(1, 1, freshMark(entropy));
    }

    private static String freshMark(Entropy entropy) {
        String digits = Long.toHexString(entropy.nextLong());
        return "0".repeat(MARK_DIGITS - digits.length()) + digits;
    }

    /** The next start with the same data. */
    Incarnation startedAgain(Entropy entropy) {
        return new Incarnation(generation, starts + 1, freshMark(entropy));
    }

    /** The same start after further writes. */
    Incarnation advanced() {
        return new Incarnation(generation, starts + 1, mark);
    }

    /** Whether the two differ at most in how far they have advanced. */
    public boolean isSameStart(Incarnation other) {
        return generation == other.generation && mark.equals(other.mark);
    }

    /**
     * The incarnation that begins when the node learns that it has lost data, from a peer that remembers the given
     * incarnation.
     */
    Incarnation renewedAfter(Incarnation known, Entropy entropy) {
        return new Incarnation(Math.max(generation, known.generation) + 1, 1, freshMark(entropy));
    }

    /** Whether both texts are incarnations of one process. Either may be null or malformed. */
    static boolean isSameStart(String one, String other) {
        return one != null && other != null && markOf(one).equals(markOf(other));
    }

    private static String markOf(String text) {
        return text.substring(text.lastIndexOf('-') + 1);
    }

    /** Whether this incarnation is later than the given one. */
    public boolean follows(Incarnation known) {
        return generation > known.generation || (generation == known.generation && starts > known.starts);
    }

    /**
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text has any other form
     */
    public static Incarnation parse(String text) {
        String[] parts = text.split("-", -1);
        long generation = WholeNumber.parse(parts[0]);
        long starts = parts.length == 3 ? WholeNumber.parse(parts[1]) : -1;
        if (generation < 1 || starts < 1) {
            throw malformed(text);
        }
        return new Incarnation(generation, starts, parts[2]);
    }

    /** Like {@link #parse}, but empty if the text is null or malformed. */
    public static Optional<Incarnation> tryParse(String textOrNull) {
        try {
            return Optional.ofNullable(textOrNull).map(Incarnation::parse);
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException(
                "expected a restart id such as 2-17-5f0c2a9be1d34c77, got \"" + text + "\"");
    }

    @Override
    public String toString() {
        return generation + "-" + starts + "-" + mark;
    }
}

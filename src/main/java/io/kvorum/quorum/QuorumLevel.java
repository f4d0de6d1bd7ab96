package io.kvorum.quorum;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The R or W that a single request asks for: {@code one}, {@code quorum} (a majority), {@code all}, or a number. A
 * level becomes a count of replicas only when it is resolved against N.
 */
public final class QuorumLevel {
    public static final QuorumLevel ONE = new QuorumLevel("one", 1);
    public static final QuorumLevel QUORUM = new QuorumLevel("quorum", 0);
    public static final QuorumLevel ALL = new QuorumLevel("all", 0);

    /** For single-key reads only: the read returns a value that a majority has agreed on. */
    public static final QuorumLevel LINEARIZABLE = new QuorumLevel("linearizable", 0);

    private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,8}");

    private final String text;
    private final int number;

    private QuorumLevel(String text, int number) {
        this.text = text;
        this.number = number;
    }

    /**
     * Parses a level from a query parameter or flag.
     *
     * @throws IllegalArgumentException if the text is not a level; the message lists what is accepted
     */
    public static QuorumLevel parse(String text) {
        return switch (text) {
            case "one" -> ONE;
            case "quorum" -> QUORUM;
            case "all" -> ALL;
            default -> {
                if (!NUMBER.matcher(text).matches()) {
                    throw new IllegalArgumentException(
                            "Expected \"one\", \"quorum\", \"all\" or a number of replicas, got \"" + text + "\"");
                }
                yield of(Integer.parseInt(text));
            }
        };
    }

    /** The level that asks for this many replicas. The number is not validated until {@link #resolve}. */
    public static QuorumLevel of(int number) {
        return new QuorumLevel(Integer.toString(number), number);
    }

    /**
     * The number of replicas that this level requires of a key with {@code n} replicas.
     *
     * @throws KvorumException INVALID_QUORUM if that number is outside 1..n
     */
    public int resolve(int n) {
        int resolved = requested(n);
        if (resolved < 1 || resolved > n) {
            throw new KvorumException(
                    FailureCode.INVALID_QUORUM,
                    "The quorum must be between 1 and the replication factor (" + n + "), got " + resolved,
                    Map.of("required", resolved, "n", n));
        }
        return resolved;
    }

    /**
     * Like {@link #resolve}, but caps the number at {@code n}, so that a move that lowers N does not fail requests made
     * for more replicas.
     */
    public int cappedAt(int n) {
        return Math.min(n, requested(n));
    }

    private int requested(int n) {
        return equals(QUORUM) ? n / 2 + 1 : equals(ALL) ? n : number;
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof QuorumLevel other && text.equals(other.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** The form that {@link #parse} reads. */
    @Override
    public String toString() {
        return text;
    }
}

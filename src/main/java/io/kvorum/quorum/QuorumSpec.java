package io.kvorum.quorum;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How many replicas a key has and how many of them must answer.
 *
 * @param n replicas of a key, at least 1
 * @param w replicas that must have a write before it is acknowledged, 1..n
 * @param r replicas that must answer a read, 1..n
 */
public record QuorumSpec(int n, int w, int r) {
    /** The most replicas that a setting or an operator may ask for. */
    public static final int MAX_N = 64;

    private static final Pattern TEXT = Pattern.compile("n=([1-9][0-9]?),w=([1-9][0-9]?),r=([1-9][0-9]?)");

    public QuorumSpec {
        if (n < 1) {
            throw new IllegalArgumentException("n (the replication factor) must be at least 1, got " + n);
        }
        requireWithin("w", w, n);
        requireWithin("r", r, n);
    }

    private static void requireWithin(String name, int value, int n) {
        if (value < 1 || value > n) {
            throw new IllegalArgumentException(name + " must be between 1 and n (" + n + "), got " + value);
        }
    }

    /** With a majority for writes and for reads. */
    public static QuorumSpec majoritiesOf(int n) {
        return new QuorumSpec(n, n / 2 + 1, n / 2 + 1);
    }

    /** The replicas that decide a round. */
    public int majority() {
        return n / 2 + 1;
    }

    /** The same for another number of replicas: a majority stays a majority, and any other quorum is cut to fit. */
    public QuorumSpec withN(int other) {
        int half = majoritiesOf(other).majority();
        return new QuorumSpec(
                other, w == majority() ? half : Math.min(w, other), r == majority() ? half : Math.min(r, other));
    }

    /** As people read it: {@code n=3,w=2,r=2}. */
    public String text() {
        return "n=" + n + ",w=" + w + ",r=" + r;
    }

    /**
     * Reads what {@link #text} wrote.
     *
     * @throws IllegalArgumentException when the text is anything else
     */
    public static QuorumSpec parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("expected quorum settings such as n=3,w=2,r=2");
        }
        return new QuorumSpec(
                Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)), Integer.parseInt(parts.group(3)));
    }

    /** The replicas that must answer a read which may miss no acknowledged write: R, or more where R + W does not exceed N. */
    public int monotonicR() {
        return Math.max(r, n - w + 1);
    }

    /** Whether any r replicas and any w replicas of n have one in common, so that a read sees acknowledged writes. */
    public static boolean isStrict(int n, int w, int r) {
        return w + r > n;
    }
}

package io.kvorum.quorum;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Dynamo's N, W and R: how many replicas a key has, and how many of them must respond to a write and to a read.
 *
 * @param n the replication factor, at least 1
 * @param w the replicas that must have a write before it is acknowledged, 1..n
 * @param r the replicas that must respond to a read, 1..n
 */
public record QuorumSpec(int n, int w, int r) {
    /** The maximum replication factor that a setting or an operator may ask for. */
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

    /** The spec in which both W and R are a majority of {@code n}. */
    public static QuorumSpec majoritiesOf(int n) {
        return new QuorumSpec(n, n / 2 + 1, n / 2 + 1);
    }

    /** The size of a majority of N, which is what decides a Paxos round. */
    public int majority() {
        return n / 2 + 1;
    }

    /**
     * This spec adapted to another N. A W or R that was a majority stays a majority, and any other is capped at the new
     * N.
     */
    public QuorumSpec withN(int other) {
        int half = majoritiesOf(other).majority();
        return new QuorumSpec(
                other, w == majority() ? half : Math.min(w, other), r == majority() ? half : Math.min(r, other));
    }

    /** The spec as text: {@code n=3,w=2,r=2}. */
    public String text() {
        return "n=" + n + ",w=" + w + ",r=" + r;
    }

    /**
     * Parses the output of {@link #text}.
     *
     * @throws IllegalArgumentException if the text has any other form
     */
    public static QuorumSpec parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("expected quorum settings such as n=3,w=2,r=2");
        }
        return new QuorumSpec(
                Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)), Integer.parseInt(parts.group(3)));
    }

    /**
     * How many replicas a read needs in order to see every acknowledged write: R, or more if R + W does not exceed N.
     */
    public int monotonicR() {
        return Math.max(r, n - w + 1);
    }

    /** Whether every read quorum overlaps every write quorum, so that reads see all acknowledged writes. */
    public static boolean isStrict(int n, int w, int r) {
        return w + r > n;
    }
}

package io.kvorum.ring;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings that, together with the member list, decide which nodes hold a key. All nodes of a cluster must have the
 * same placement, or they would look for keys on the wrong nodes. Once several nodes hold keys, only a move may change
 * it.
 *
 * <p>Every ring is built here, so that reads, writes, transfers and voters cannot disagree on the replicas of a key.
 *
 * @param n the replication factor
 * @param vnodes the number of virtual nodes (tokens) that each node has on the ring
 */
public record Placement(int n, int vnodes) {
    private static final Pattern TEXT = Pattern.compile("n=([1-9][0-9]?),vnodes=([1-9][0-9]{0,3})");

    /**
     * Builds the ring of these members. The result is not cached.
     *
     * @param epoch the epoch of the topology that the ring represents; 0 if there is none
     */
    public Ring ring(long epoch, RingMembers members) {
        return new Ring(epoch, this, members);
    }

    /**
     * The same ring as of another epoch. The result shares the tokens and preference lists, but is a new object, because
     * work in progress detects a changed member list by the identity of the ring.
     */
    public static Ring asOf(long epoch, Ring ring) {
        return new Ring(epoch, ring);
    }

    /** The keys of which the node is a replica on the ring of these members. */
    public KeyRanges rangesOf(String node, RingMembers members) {
        return members.contains(node) ? ring(0, members).rangesOf(node) : KeyRanges.NONE;
    }

    /** Parses the output of {@link #toString}. Returns null for any other text. */
    public static Placement parse(String textOrNull) {
        Matcher parts = TEXT.matcher(textOrNull == null ? "" : textOrNull);
        return parts.matches()
                ? new Placement(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)))
                : null;
    }

    /** The placement without N, which a node sends to its peers when its N comes from the member list. */
    public String vnodesText() {
        return "vnodes=" + vnodes;
    }

    /** The form that nodes exchange and that messages show: {@code n=3,vnodes=150}. */
    @Override
    public String toString() {
        return "n=" + n + "," + vnodesText();
    }
}

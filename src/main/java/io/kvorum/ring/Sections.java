package io.kvorum.ring;

import java.util.BitSet;

/**
 * The ring in equal parts: many, so that replicas which differ in a few records differ in a few sections, and few enough to
 * tell another node of each. Callable from any thread.
 */
public final class Sections {
    /** Number of sections; they are 0 to one less. Part of what nodes say to each other. */
    public static final int COUNT = 1 << 14;

    /** Positions in a section. */
    public static final long WIDTH = KeyHash.POSITIONS / COUNT;

    private Sections() {}

    /** The section of a key. */
    public static int of(String key) {
        return at(KeyHash.hash(key));
    }

    /** The section of a key, given as UTF-8. */
    public static int of(byte[] bytes, int from, int length) {
        return at(KeyHash.hash(bytes, from, length));
    }

    /** The keys of these sections. */
    public static KeyRanges ranges(BitSet sections) {
        KeyRanges.Builder ranges = new KeyRanges.Builder();
        sections.stream().forEach(section -> ranges.add(section * WIDTH, (section + 1) * WIDTH));
        return ranges.build();
    }

    /** The section of a position on the ring. */
    public static int at(long position) {
        return (int) (position / WIDTH);
    }

    /**
     * Sections in which there may be keys that do not have both nodes as replicas.
     *
     * @param n replicas of a key
     */
    public static BitSet notShared(Ring ring, int n, String one, String other) {
        BitSet found = new BitSet(COUNT);
        long first = 0;
        for (Token token : ring.tokens()) {
            mark(found, first, token.position(), ring, n, one, other);
            first = token.position() + 1;
        }
        mark(found, first, KeyHash.POSITIONS - 1, ring, n, one, other);
        return found;
    }

    /** All positions from the first to the last have the same replicas. */
    private static void mark(BitSet found, long first, long last, Ring ring, int n, String one, String other) {
        if (first <= last) {
            PreferenceList replicas = ring.at(last, n);
            if (!replicas.contains(one) || !replicas.contains(other)) {
                found.set(at(first), at(last) + 1);
            }
        }
    }
}

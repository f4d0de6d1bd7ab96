package io.kvorum.ring;

import java.util.BitSet;

/**
 * The division of the ring into equal sections, whose digests replicas compare in anti-entropy. There are enough
 * sections that a few differing records affect only a small part of the ring, and few enough to send all digests to
 * another node. Callable from any thread.
 */
public final class Sections {
    /** The number of sections, which are numbered from 0. This is part of the protocol between nodes. */
    public static final int COUNT = 1 << 14;

    /** The number of ring positions in a section. */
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
     * The sections that may contain a key of which at least one of the two nodes is not a replica.
     *
     * @param n the replication factor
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

    /**
     * Marks the sections of a stretch unless both nodes replicate it. All positions in the stretch must have the same
     * replicas.
     */
    private static void mark(BitSet found, long first, long last, Ring ring, int n, String one, String other) {
        if (first <= last) {
            PreferenceList replicas = ring.at(last, n);
            if (!replicas.contains(one) || !replicas.contains(other)) {
                found.set(at(first), at(last) + 1);
            }
        }
    }
}

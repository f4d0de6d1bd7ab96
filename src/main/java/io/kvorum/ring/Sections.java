package io.kvorum.ring;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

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

    /** The parts of the sections that lie in these ranges, as one bucket each. */
    public static Buckets within(KeyRanges ranges) {
        return new Buckets(ranges, WIDTH);
    }

    /**
     * The positions at which a node's keys begin, end, or change their other replicas, in ascending order. The ranges
     * that it shares with any other node begin and end at such positions.
     */
    public static List<Long> borders(Ring ring, String node) {
        int n = ring.placement().n();
        List<Long> borders = new ArrayList<>();
        for (Token token : ring.tokens()) {
            long next = token.position() + 1;
            if (next < KeyHash.POSITIONS) {
                List<String> before = ring.at(token.position(), n).nodes();
                List<String> after = ring.at(next, n).nodes();
                if ((before.contains(node) || after.contains(node)) && !before.containsAll(after)) {
                    borders.add(next);
                }
            }
        }
        return List.copyOf(borders);
    }
}

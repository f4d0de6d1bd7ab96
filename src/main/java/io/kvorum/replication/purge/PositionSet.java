package io.kvorum.replication.purge;

import io.kvorum.ring.KeyRanges;
import java.util.BitSet;

/**
 * A set of ring positions in bounded memory. Each bit stands for a few neighbouring positions, so the set may seem to
 * contain more than was added, but never less. Any thread may read it once the additions have ended.
 */
final class PositionSet {
    /** Four megabytes. */
    static final int MAX_BITS = 1 << 25;

    private final KeyRanges within;
    /** For each range, the number of positions in the ranges before it. */
    private final long[] before;

    private final long positionsPerBit;
    private final BitSet bits = new BitSet();

    /** Creates an empty set of positions in these ranges, which uses about so many bits if the limit allows it. */
    PositionSet(KeyRanges within, long wantedBits) {
        this.within = within;
        before = new long[within.count() + 1];
        for (int range = 0; range < within.count(); range++) {
            before[range + 1] = before[range] + within.end(range) - within.start(range);
        }
        positionsPerBit = 1 + before[within.count()] / Math.min(MAX_BITS, wantedBits);
    }

    /** Adds ranges that lie within those of the set. */
    void add(KeyRanges ranges) {
        for (int range = 0; range < ranges.count(); range++) {
            bits.set(bitOf(ranges.start(range)), bitOf(ranges.end(range) - 1) + 1);
        }
    }

    /** Tests a position that lies within the ranges of the set. */
    boolean mayContain(long position) {
        return bits.get(bitOf(position));
    }

    private int bitOf(long position) {
        int range = within.rangeFrom(position);
        return (int) ((before[range] + position - within.start(range)) / positionsPerBit);
    }
}

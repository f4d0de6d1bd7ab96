package io.kvorum.ring;

import java.util.ArrayList;
import java.util.List;

/**
 * Key ranges cut into buckets at every multiple of a width. Anti-entropy compares the digests of ever smaller buckets,
 * like the levels of a Merkle tree, to find the records in which replicas differ. Buckets are numbered from 0 in ring
 * order, identically on every node. Immutable.
 */
public final class Buckets {
    /** The maximum number of buckets. Their digests take 2 MiB. */
    public static final int MAX_COUNT = 1 << 18;

    private final KeyRanges ranges;
    private final long width;
    /** The number of each range's first bucket, followed by the total count. */
    private final int[] firsts;

    /** A callback that receives a bucket with its start (inclusive) and end (exclusive) on the ring. */
    public interface Visitor {
        void visit(int bucket, long start, long end);
    }

    /**
     * @throws IllegalArgumentException if there would be more than {@link #MAX_COUNT} buckets, or the width does not
     *     fit the ring
     */
    public Buckets(KeyRanges ranges, long width) {
        if (width < 1 || width > KeyHash.POSITIONS) {
            throw new IllegalArgumentException(
                    "the bucket width must be between 1 and " + KeyHash.POSITIONS + ", got " + width);
        }
        this.ranges = ranges;
        this.width = width;
        firsts = new int[ranges.count() + 1];
        for (int range = 0; range < ranges.count(); range++) {
            long next = firsts[range] + (ranges.end(range) - 1) / width - ranges.start(range) / width + 1;
            if (next > MAX_COUNT) {
                throw new IllegalArgumentException(
                        "the key ranges span more than " + MAX_COUNT + " buckets; increase the bucket width");
            }
            firsts[range + 1] = (int) next;
        }
    }

    public KeyRanges ranges() {
        return ranges;
    }

    public long width() {
        return width;
    }

    public int count() {
        return firsts[ranges.count()];
    }

    /** The bucket that contains a position, which must lie in the ranges. */
    public int at(long position) {
        int range = ranges.rangeFrom(position);
        return firsts[range] + (int) (position / width - ranges.start(range) / width);
    }

    /** Visits all buckets in ring order. */
    public void forEach(Visitor visitor) {
        for (int range = 0; range < ranges.count(); range++) {
            long start = ranges.start(range);
            for (int bucket = firsts[range]; bucket < firsts[range + 1]; bucket++) {
                long end = Math.min(ranges.end(range), (start / width + 1) * width);
                visitor.visit(bucket, start, end);
                start = end;
            }
        }
    }

    /**
     * Splits each bucket into {@code fanOut} smaller ones. That factor must divide the width. Each element of the
     * result covers at most {@code batch} of the original buckets.
     */
    public List<Buckets> split(int fanOut, int batch) {
        List<KeyRanges.Builder> batches = new ArrayList<>();
        forEach((bucket, start, end) -> {
            if (bucket % batch == 0) {
                batches.add(new KeyRanges.Builder());
            }
            batches.get(bucket / batch).add(start, end);
        });
        return batches.stream()
                .map(one -> new Buckets(one.build(), width / fanOut))
                .toList();
    }
}

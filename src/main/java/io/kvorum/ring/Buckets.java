package io.kvorum.ring;

import java.util.ArrayList;
import java.util.List;

/** Key ranges, cut at every multiple of a width. The pieces are numbered from 0 in ring order, the same on every node. Immutable. */
public final class Buckets {
    /** The digests of so many take 2 MiB. */
    public static final int MAX_COUNT = 1 << 18;

    private final KeyRanges ranges;
    private final long width;
    /** The first bucket of each range, and then the number of all. */
    private final int[] firsts;

    /** Sees a bucket, with its first position and the one after its last. */
    public interface Visitor {
        void visit(int bucket, long start, long end);
    }

    /** @throws IllegalArgumentException when there would be more than {@link #MAX_COUNT}, or the width does not fit the ring */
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

    /** The bucket of a position that lies in the ranges. */
    public int at(long position) {
        int range = ranges.rangeFrom(position);
        return firsts[range] + (int) (position / width - ranges.start(range) / width);
    }

    /** Shows all buckets in their order. */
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

    /** Cuts each bucket into so many, which divides the width. The result comes in batches, each from at most {@code batch} buckets. */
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

package io.kvorum.storage.table;

import io.kvorum.ring.Buckets;
import io.kvorum.ring.Sections;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The XOR of the record hashes in each range of the ring. The ranges are the {@link Sections}, divided at the borders
 * where the replicas change. Two replicas can therefore compare exactly the keys that they share, although each has other
 * keys in the same section. Not thread-safe.
 */
public final class RangeDigests {
    private final List<Long> borders;
    /** The first position of each range, in ascending order. */
    private final long[] starts;
    /** The first range of each section, which spares each write a binary search. */
    private final int[] firsts = new int[Sections.COUNT];

    private final long[] digests;

    /** Creates the digests of an empty store, for these {@link Sections#borders}. */
    public RangeDigests(List<Long> borders) {
        this.borders = borders;
        starts = LongStream.concat(
                        LongStream.range(0, Sections.COUNT).map(section -> section * Sections.WIDTH),
                        borders.stream().mapToLong(Long::longValue))
                .sorted()
                .distinct()
                .toArray();
        Arrays.setAll(firsts, section -> Arrays.binarySearch(starts, section * Sections.WIDTH));
        digests = new long[starts.length];
    }

    public boolean hasBorders(List<Long> others) {
        return borders.equals(others);
    }

    /** Adds the hash of a record at this position or, if it has been added before, removes it. */
    public void toggle(long position, long hash) {
        digests[rangeAt(position)] ^= hash;
    }

    private int rangeAt(long position) {
        int range = firsts[Sections.at(position)];
        while (range + 1 < starts.length && starts[range + 1] <= position) {
            range++;
        }
        return range;
    }

    /**
     * Returns a digest for each bucket. If a bucket begins or ends within a range, as it may when the requester has
     * another ring, the whole range counts. Equal replicas may then seem to differ, but no difference is hidden.
     */
    public long[] of(Buckets buckets) {
        long[] found = new long[buckets.count()];
        buckets.forEach((bucket, start, end) -> {
            for (int range = rangeAt(start); range < starts.length && starts[range] < end; range++) {
                found[bucket] ^= digests[range];
            }
        });
        return found;
    }
}

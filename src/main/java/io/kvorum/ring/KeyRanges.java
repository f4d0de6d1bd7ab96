package io.kvorum.ring;

import io.kvorum.version.WholeNumber;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A set of ring positions, and thus of the keys that hash to them. The text form is {@code 0-17,905-4294967296}, with
 * exclusive ends. Immutable.
 */
public final class KeyRanges {
    public static final KeyRanges NONE = new KeyRanges();
    public static final KeyRanges ALL = new KeyRanges(0, KeyHash.POSITIONS);

    /** The start and the exclusive end of each range in turn, in ascending order. */
    private final long[] borders;

    private KeyRanges(long... borders) {
        this.borders = borders;
    }

    /** The keys for which the node is among the first {@code n} of the preference list. */
    static KeyRanges of(Ring ring, String node, int n) {
        long[] starts = LongStream.concat(
                        LongStream.of(0, KeyHash.POSITIONS),
                        ring.tokens().stream().mapToLong(token -> token.position() + 1))
                .toArray();
        return where(starts, at -> at < KeyHash.POSITIONS && ring.at(at, n).contains(node));
    }

    /** The keys that are in at least the given number of sets. */
    public static KeyRanges inAtLeast(int min, Collection<KeyRanges> sets) {
        if (min == 0) {
            return ALL;
        }
        int count = sets.stream().mapToInt(KeyRanges::count).sum();
        long[] starts = new long[count];
        long[] ends = new long[count];
        int filled = 0;
        for (KeyRanges set : sets) {
            for (int range = 0; range < set.count(); range++, filled++) {
                starts[filled] = set.start(range);
                ends[filled] = set.end(range);
            }
        }
        Arrays.sort(starts);
        Arrays.sort(ends);
        // A position is in as many sets as ranges have started, less those that have ended. So it is in enough sets
        // from the start number i + min until the end number i + 1.
        Builder enough = new Builder();
        long covered = 0;
        for (int i = 0; i + min <= count; i++) {
            long start = Math.max(covered, starts[i + min - 1]);
            if (start < ends[i]) {
                enough.add(start, ends[i]);
                covered = ends[i];
            }
        }
        return enough.build();
    }

    /**
     * The positions that match the predicate.
     *
     * @param starts every position at which the predicate's result may differ from that at the previous position
     */
    private static KeyRanges where(long[] starts, LongPredicate isIn) {
        LongStream.Builder borders = LongStream.builder();
        boolean inside = false;
        for (long at : Arrays.stream(starts).sorted().toArray()) {
            if (isIn.test(at) != inside) {
                borders.add(at);
                inside = !inside;
            }
        }
        return new KeyRanges(borders.build().toArray());
    }

    public KeyRanges plus(KeyRanges other) {
        return inAtLeast(1, List.of(this, other));
    }

    public KeyRanges within(KeyRanges other) {
        return inAtLeast(2, List.of(this, other));
    }

    /** The part of these ranges that lies before a position. */
    public KeyRanges before(long position) {
        return position == 0 ? NONE : within(new KeyRanges(0, position));
    }

    /** The beginning of these ranges that makes up this share of the ring, or all of them if they are smaller. */
    public KeyRanges first(double share) {
        long left = (long) Math.ceil(share * KeyHash.POSITIONS);
        for (int range = 0; range < count(); range++) {
            if (end(range) - start(range) >= left) {
                return before(start(range) + left);
            }
            left -= end(range) - start(range);
        }
        return this;
    }

    public KeyRanges minus(KeyRanges other) {
        long[] starts = LongStream.concat(Arrays.stream(borders), Arrays.stream(other.borders))
                .toArray();
        return where(starts, at -> contains(at) && !other.contains(at));
    }

    public boolean isEmpty() {
        return borders.length == 0;
    }

    /** The number of ranges. No two ranges are adjacent. */
    public int count() {
        return borders.length / 2;
    }

    /** The first position of a range. */
    public long start(int range) {
        return borders[2 * range];
    }

    /** The position just after a range. */
    public long end(int range) {
        return borders[2 * range + 1];
    }

    /**
     * The index of the range that contains the position, or else of the next range; {@link #count} if there is none.
     */
    public int rangeFrom(long position) {
        return bordersUpTo(position) / 2;
    }

    /** The fraction of the ring that these ranges cover, from 0 to 1. */
    public double share() {
        long positions = 0;
        for (int i = 0; i < borders.length; i += 2) {
            positions += borders[i + 1] - borders[i];
        }
        return (double) positions / KeyHash.POSITIONS;
    }

    public boolean contains(String key) {
        return !isEmpty() && contains(KeyHash.hash(key));
    }

    /** The start and the exclusive end of each range, omitting the end of the ring. */
    LongStream borders() {
        return Arrays.stream(borders).filter(border -> border < KeyHash.POSITIONS);
    }

    /** Whether the ranges contain this position; see {@link KeyHash}. */
    public boolean contains(long position) {
        return bordersUpTo(position) % 2 == 1;
    }

    private int bordersUpTo(long position) {
        int found = Arrays.binarySearch(borders, position);
        return found >= 0 ? found + 1 : -found - 1;
    }

    /**
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text has any other form
     */
    public static KeyRanges parse(String text) {
        if (text.isEmpty()) {
            return NONE;
        }
        long[] borders = Arrays.stream(text.split("[-,]", -1))
                .mapToLong(WholeNumber::parse)
                .toArray();
        KeyRanges ranges = new KeyRanges(borders);
        if (borders.length % 2 == 1
                || borders[0] < 0
                || borders[borders.length - 1] > KeyHash.POSITIONS
                || IntStream.range(1, borders.length).anyMatch(i -> borders[i] <= borders[i - 1])
                || !ranges.toString().equals(text)) {
            throw new IllegalArgumentException("expected key ranges in ascending order, such as 0-17,905-1200");
        }
        return ranges;
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof KeyRanges other && Arrays.equals(borders, other.borders);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(borders);
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(",");
        for (int i = 0; i < borders.length; i += 2) {
            text.add(borders[i] + "-" + borders[i + 1]);
        }
        return text.toString();
    }

    /** A builder that takes ranges in ascending order, and joins adjacent ones. */
    public static final class Builder {
        private long[] borders = new long[2];
        private int size;

        /** Adds the positions from {@code start} (inclusive) to {@code end} (exclusive). */
        public Builder add(long start, long end) {
            long last = size == 0 ? 0 : borders[size - 1];
            if (start < last || end <= start) {
                throw new IllegalArgumentException(
                        "ranges must be in ascending order, got " + start + "-" + end + " after " + last);
            }
            if (size == 0 || start > last) {
                borders = size < borders.length ? borders : Arrays.copyOf(borders, 2 * size);
                borders[size] = start;
                size += 2;
            }
            borders[size - 1] = end;
            return this;
        }

        public KeyRanges build() {
            return new KeyRanges(Arrays.copyOf(borders, size));
        }
    }
}

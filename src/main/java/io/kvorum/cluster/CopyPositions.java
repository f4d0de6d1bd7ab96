package io.kvorum.cluster;

import io.kvorum.ring.KeyRanges;
import java.util.ArrayList;
import java.util.List;

/**
 * How far a node has come with copying key ranges in key order, so that it can resume after a restart. The positions
 * only save work: a transfer ends by comparing digests, which finds whatever a wrong position has skipped.
 *
 * @param all positions for disjoint ranges
 */
public record CopyPositions(List<Position> all) {
    public static final CopyPositions NONE = new CopyPositions(List.of());

    /**
     * The progress of one copy.
     *
     * @param lastKey the records of the ranges have been copied up to and including this key
     * @param percent an estimate of the records that have been copied; 100 only if the copy has ended
     */
    public record Position(KeyRanges ranges, String lastKey, int percent) {
        public boolean hasEnded() {
            return percent == 100;
        }
    }

    public CopyPositions {
        all = List.copyOf(all);
    }

    /** Replaces whatever is known about the position's ranges. */
    public CopyPositions with(Position position) {
        List<Position> next = new ArrayList<>();
        for (Position other : all) {
            KeyRanges left = other.ranges.minus(position.ranges);
            if (!left.isEmpty()) {
                next.add(new Position(left, other.lastKey, other.percent));
            }
        }
        next.add(position);
        return new CopyPositions(next);
    }
}

package io.kvorum.storage.wal;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The sequence numbers of appends that failed, kept so that a caller who asks later is not told that they are durable.
 * The history is bounded: for a sequence number older than the history, the outcome is reported as unknown.
 */
final class DroppedSequences {
    private static final int MAX_RANGES = 1000;

    /** The most recent failed ranges, disjoint and in ascending order. */
    private final Deque<Range> ranges = new ArrayDeque<>();

    /** The end of the last range that was evicted, or 0. Outcomes up to here are unknown. */
    private long evictedUpTo;

    private record Range(long first, long last, RuntimeException failure) {}

    /** Adds a failed range, which must come after all earlier ranges. */
    void add(long first, long last, RuntimeException failure) {
        ranges.addLast(new Range(first, last, failure));
        if (ranges.size() > MAX_RANGES) {
            evictedUpTo = ranges.removeFirst().last();
        }
    }

    /** Returns why the append with this sequence number failed, if it did. */
    Optional<RuntimeException> failureOf(long sequence) {
        if (sequence <= evictedUpTo) {
            return Optional.of(new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN,
                    "The write may or may not have been applied. The node no longer remembers the outcome because"
                            + " too many later writes have failed"));
        }
        for (Range range : ranges) {
            if (range.first() <= sequence && sequence <= range.last()) {
                return Optional.of(range.failure());
            }
        }
        return Optional.empty();
    }
}

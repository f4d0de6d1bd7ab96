package io.kvorum.request.retry;

import io.kvorum.request.WriteRequest;
import java.util.Objects;

/**
 * The properties that determine how a write is retried, and how it interacts with other calls to its key.
 *
 * @param plain whether it has no condition, and is neither an add nor a take
 * @param overwrites whether it is plain, and keeps neither the current value nor its expiry
 * @param w the write quorum as the caller gave it; null for the default
 */
public record WriteKind(boolean plain, boolean overwrites, String w) {
    /** The kind of a write. One without a condition also needs Paxos if its key is known to be reserved. */
    public static WriteKind of(WriteRequest request, boolean needsPaxos) {
        boolean plain = !needsPaxos;
        return new WriteKind(plain, plain && !request.dependsOnValue(), Objects.toString(request.w(), null));
    }

    /**
     * Whether one write could undo the other. Two that both need a round cannot, because a round applies each once to the current value.
     */
    boolean conflictsWith(WriteKind other) {
        return plain || other.plain;
    }

    /** Whether this write, if it succeeds, completely overwrites the earlier one with the same durability. */
    boolean replaces(WriteKind earlier) {
        return overwrites && equals(earlier);
    }
}

package io.kvorum.request.retry;

import io.kvorum.request.WriteRequest;
import java.util.Objects;

/**
 * What decides how a write is repeated, and how it relates to other calls to its key.
 *
 * @param plain whether it has no condition, and is neither an add nor a take
 * @param overwrites whether it is plain, and keeps neither the value nor the expiry that it finds
 * @param w the write quorum as the caller named it; null for the default
 */
public record WriteKind(boolean plain, boolean overwrites, String w) {
    /** The kind of a write. One without a condition also needs Paxos if its key is known to be reserved. */
    public static WriteKind of(WriteRequest request, boolean needsPaxos) {
        boolean plain = !needsPaxos;
        return new WriteKind(plain, plain && !request.dependsOnValue(), Objects.toString(request.w(), null));
    }

    /** Rounds apply a write once and to the value that stands, so two writes that both need a round cannot undo each other. */
    boolean conflictsWith(WriteKind other) {
        return plain || other.plain;
    }

    /** Whether the success of this write leaves nothing of the earlier one, and is as durable as that one asked to be. */
    boolean replaces(WriteKind earlier) {
        return overwrites && equals(earlier);
    }
}

package io.kvorum.request;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;

/**
 * Tells whether the caller of a write may have given up on it. That caller may have written the key again since, at another node, so a
 * fresh timestamp would let the abandoned write undo the later one. Callable from any thread.
 */
@FunctionalInterface
public interface Abandonment {
    /** Used when the node cannot observe the caller. */
    Abandonment NEVER = () -> null;

    /** Why the write counts as abandoned; null while its caller is waiting. */
    String reason();

    /** Throws DEADLINE_EXPIRED if the write is abandoned. That failure is definite, so no replica may have the write yet. */
    default void check() {
        String reason = reason();
        if (reason != null) {
            throw new KvorumException(FailureCode.DEADLINE_EXPIRED, reason + ", so the write was not applied");
        }
    }

    /** Also counts the write as abandoned after its deadline. */
    default Abandonment orAfter(long deadlineNanos, Clock clock) {
        return () -> clock.nanoTime() - deadlineNanos > 0 ? "The request timed out" : reason();
    }
}

package io.kvorum.request;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import java.util.Optional;

/**
 * Tells whether the caller of a write may have given up on it. That caller may have written the key again since, at another node, so a
 * fresh timestamp would let the abandoned write undo the later one. Callable from any thread.
 */
@FunctionalInterface
public interface Abandonment {
    /** Used when the node cannot observe the caller. */
    Abandonment NEVER = Optional::empty;

    /** Why the write counts as abandoned; empty while its caller is waiting. */
    Optional<String> reason();

    default boolean isAbandoned() {
        return reason().isPresent();
    }

    /** Throws DEADLINE_EXPIRED if the write is abandoned. That failure is definite, so call this only before any replica has the write. */
    default void throwIfAbandoned() {
        Optional<String> reason = reason();
        if (reason.isPresent()) {
            throw new KvorumException(FailureCode.DEADLINE_EXPIRED, reason.get() + ", so the write was not applied");
        }
    }

    /** Also counts the write as abandoned after its deadline. */
    default Abandonment orAfter(long deadlineNanos, Clock clock) {
        return () -> clock.nanoTime() - deadlineNanos > 0 ? Optional.of("The request timed out") : reason();
    }
}

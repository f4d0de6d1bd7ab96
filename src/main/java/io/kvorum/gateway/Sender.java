package io.kvorum.gateway;

import io.kvorum.access.Caller;
import io.kvorum.request.Abandonment;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.Waits;
import java.util.function.Function;

/**
 * The sender of a long-running request, such as a batch or a watch. Each part of the request looks the caller up again,
 * because the account may have been revoked since the request began.
 */
public interface Sender {
    /** The sender of event bus messages, which are trusted. */
    Sender TRUSTED = new Sender() {
        @Override
        public <T> T asCaller(Function<Caller, T> part) {
            return part.apply(Caller.ANYBODY);
        }
    };

    /**
     * Runs part of the request with the caller's current rights; throws {@link io.kvorum.failure.KvorumException} if
     * the caller is refused.
     */
    <T> T asCaller(Function<Caller, T> part);

    /** Throws {@link io.kvorum.failure.KvorumException} if a batch item with these options does not fit its request. */
    default void checkItem(RequestOptions options) {}

    /**
     * Returns a check of whether the sender has abandoned a write that has just been read and has the given timeout.
     */
    default Abandonment abandonment(long timeoutMillis) {
        return Abandonment.NEVER;
    }

    /** Returns the recorder of wait times for one more read or write of the request. */
    default Waits waits() {
        return Waits.NONE;
    }

    /** Called for each batch item as soon as it has its result. */
    default void itemEnded(ItemOutcome outcome) {}
}

package io.kvorum.gateway;

import io.kvorum.access.Caller;
import io.kvorum.request.Abandonment;
import io.kvorum.request.Waits;
import java.util.function.Function;

/** Who sent a long request. Each part of it asks anew, for an account may have been revoked since the request began. */
public interface Sender {
    /** Whoever uses the event bus, which is trusted. */
    Sender TRUSTED = new Sender() {
        @Override
        public <T> T asCaller(Function<Caller, T> part) {
            return part.apply(Caller.ANYBODY);
        }
    };

    /** Runs a part for the caller as it is now; throws {@link io.kvorum.failure.KvorumException} when that is refused. */
    <T> T asCaller(Function<Caller, T> part);

    /** Tells whether the sender has given up on a write that has been read by now, and that has this timeout. */
    default Abandonment abandonment(long timeoutMillis) {
        return Abandonment.NEVER;
    }

    /** Times one more read or write of the request. */
    default Waits waits() {
        return Waits.NONE;
    }

    /** Hears of each item of a batch as soon as it has its result. */
    default void itemEnded(ItemOutcome outcome) {}
}

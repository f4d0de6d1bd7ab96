package io.kvorum.bus;

import io.kvorum.failure.KvorumException;
import io.vertx.core.Future;
import java.util.function.Function;

/**
 * Questions between the parts of one node. What comes back is either the answer itself or a {@link KvorumException}, which
 * arrives as such on the other side. In production the local event bus ({@link VertxBus}).
 */
public interface Bus {
    /**
     * Asks a part of this node.
     *
     * @param timeoutMillis at least 1; the answer's own deadline should be earlier
     * @return fails with {@link KvorumException}: {@code NOT_READY} when nobody listens, {@code OUTCOME_UNKNOWN} when no
     *     answer came in time
     */
    <A> Future<A> ask(String address, BusMessage<A> message, long timeoutMillis);

    /** Answers the questions that arrive at an address with what the handler's Future yields. */
    Registration serve(String address, Function<BusMessage<?>, Future<?>> handler);

    /** Somebody who answers. */
    interface Registration {
        /** Questions find nobody there any more. */
        Future<Void> unregister();
    }
}

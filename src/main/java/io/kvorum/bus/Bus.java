package io.kvorum.bus;

import io.kvorum.failure.KvorumException;
import io.vertx.core.Future;
import java.util.function.Function;

/**
 * Request-response messaging between the parts of one node. A request yields either its response or a
 * {@link KvorumException}, which reaches the sender unchanged. The production implementation is {@link VertxBus}, on
 * the local event bus.
 */
public interface Bus {
    /**
     * Sends a request to a part of this node.
     *
     * @param timeoutMillis at least 1; the request's own deadline should be earlier
     * @return the response, or a {@link KvorumException}: {@code NOT_READY} if the address has no handler, and
     *     {@code OUTCOME_UNKNOWN} if no response came in time
     */
    <A> Future<A> ask(String address, BusMessage<A> message, long timeoutMillis);

    /** Registers the handler for an address. The result of the handler's future becomes the response. */
    Registration serve(String address, Function<BusMessage<?>, Future<?>> handler);

    /** A handler's registration at an address. */
    interface Registration {
        /** Removes the handler, so that further requests to its address fail. */
        void unregister();
    }
}

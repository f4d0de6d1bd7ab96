package io.kvorum.bus;

import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** A dispatch table with one handler for each type of message. It is filled and used by one thread. */
public final class HandlerTable {
    private final String owner;
    private final Map<Class<?>, Function<?, ?>> handlers = new HashMap<>();

    /** @param owner the name of the part of the node that handles the messages, for error messages */
    public HandlerTable(String owner) {
        this.owner = owner;
    }

    /** Registers the handler for a type of message. */
    public <A, Q extends BusMessage<A>> HandlerTable on(Class<Q> type, Function<Q, Future<A>> handler) {
        handlers.put(type, handler);
        return this;
    }

    /** Whether there is a handler for the message. */
    public boolean handles(BusMessage<?> message) {
        return handlers.containsKey(message.getClass());
    }

    /**
     * Passes the message to its handler.
     *
     * @throws IllegalArgumentException if there is no handler for the message
     */
    public <A> Future<A> dispatch(BusMessage<A> message) {
        @SuppressWarnings("unchecked") // on() has checked the types for this class
        Function<BusMessage<A>, Future<A>> handler =
                (Function<BusMessage<A>, Future<A>>) handlers.get(message.getClass());
        if (handler == null) {
            throw new IllegalArgumentException(owner + " does not understand " + message.getClass());
        }
        return handler.apply(message);
    }
}

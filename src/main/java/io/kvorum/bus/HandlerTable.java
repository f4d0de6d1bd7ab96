package io.kvorum.bus;

import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Who answers which kind of question: one handler each. Filled and used by one thread. */
public final class HandlerTable {
    private final String owner;
    private final Map<Class<?>, Function<?, ?>> handlers = new HashMap<>();

    /** @param owner the part of the node that answers, for messages */
    public HandlerTable(String owner) {
        this.owner = owner;
    }

    /** Has the handler answer all questions of a kind. */
    public <A, Q extends BusMessage<A>> HandlerTable on(Class<Q> kind, Function<Q, Future<A>> handler) {
        handlers.put(kind, handler);
        return this;
    }

    /** Whether there is a handler for the question. */
    public boolean knows(BusMessage<?> message) {
        return handlers.containsKey(message.getClass());
    }

    /**
     * Has the question answered.
     *
     * @throws IllegalArgumentException when there is no handler for it
     */
    public <A> Future<A> answer(BusMessage<A> message) {
        @SuppressWarnings("unchecked") // as on() has checked it for this class
        Function<BusMessage<A>, Future<A>> handler =
                (Function<BusMessage<A>, Future<A>>) handlers.get(message.getClass());
        if (handler == null) {
            throw new IllegalArgumentException(owner + " does not understand " + message.getClass());
        }
        return handler.apply(message);
    }
}

package io.kvorum.runtime;

import io.vertx.core.Handler;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.impl.MessageConsumerImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the public API of Vert.x lacks for event bus consumers. */
public final class VertxConsumers {
    private static final Logger LOG = LoggerFactory.getLogger(VertxConsumers.class);

    private VertxConsumers() {}

    /**
     * Passes on the messages that are in transit when a consumer is unregistered. Vert.x otherwise drops them with a
     * warning, and their senders wait until they time out.
     */
    public static <T> void onDiscard(MessageConsumer<T> consumer, Handler<Message<T>> handler) {
        try {
            if (consumer instanceof MessageConsumerImpl<T> internal) {
                internal.discardHandler(handler);
            }
        } catch (LinkageError e) {
            // The module path hides this class, and a node must be able to stop there too.
            LOG.debug("Vert.x will drop the messages that are in transit to {}", consumer.address(), e);
        }
    }
}

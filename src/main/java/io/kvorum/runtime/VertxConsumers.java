package io.kvorum.runtime;

import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.impl.EventBusImpl;
import io.vertx.core.eventbus.impl.MessageConsumerImpl;
import io.vertx.core.eventbus.impl.MessageImpl;
import java.lang.reflect.Field;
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

    /** Whether the bus has inbound interceptors, or cannot be inspected. They never see a discarded message. */
    public static boolean mayIntercept(EventBus bus) {
        try {
            Field interceptors = EventBusImpl.class.getDeclaredField("inboundInterceptors");
            interceptors.setAccessible(true);
            return ((Object[]) interceptors.get(bus)).length > 0;
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.debug("This Vert.x does not show its interceptors", e);
            return true;
        }
    }

    /**
     * Hands on a message of {@link #onDiscard} so that it can be answered at any time. As soon as the discard handler returns, Vert.x
     * fails the request as timed out if it has a reply address. So the address is hidden until the next task.
     *
     * @param context that of the consumer, on which the caller runs
     */
    public static <T> void keepAnswerable(Message<T> discarded, Context context, Handler<Message<T>> handler) {
        MessageImpl<?, ?> internal = (MessageImpl<?, ?>) discarded;
        String replyAddress = internal.replyAddress();
        internal.setReplyAddress(null);
        context.runOnContext(later -> {
            internal.setReplyAddress(replyAddress);
            handler.handle(discarded);
        });
    }
}

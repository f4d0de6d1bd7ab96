package io.kvorum.bus;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.runtime.VertxConsumers;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * A node's consumer of an event bus address. The bus may belong to an application, so the consumer relies neither on its
 * cluster manager nor on its interceptors.
 *
 * <p>Vert.x calls a handler on whichever thread the last inbound interceptor continues, and does so even if the handler was
 * unregistered meanwhile. This class calls it only on the event loop that registered it, and only while it is registered.
 */
public final class LocalConsumer implements Bus.Registration {
    private final Context context;
    private final Handler<Message<Object>> handler;
    private final BiConsumer<Message<Object>, KvorumException> refuse;
    private final BooleanSupplier servesLate;
    private final MessageConsumer<Object> consumer;
    /** The thread of the context's event loop; null until the first task has run there. */
    private volatile Thread loop;

    private volatile boolean isRegistered = true;

    /**
     * Registers the handler on the caller's event loop. It takes effect at once, also in a clustered Vert.x.
     *
     * @param refuse gets the messages that arrive after {@link #unregister}, and must reply at once
     * @param servesLate whether the handler gets such a message instead, unless that would bypass an interceptor
     */
    public LocalConsumer(
            Vertx vertx,
            String address,
            Handler<Message<Object>> handler,
            BiConsumer<Message<Object>, KvorumException> refuse,
            BooleanSupplier servesLate) {
        this.context = vertx.getOrCreateContext();
        this.handler = handler;
        this.refuse = refuse;
        this.servesLate = servesLate;
        context.runOnContext(now -> loop = Thread.currentThread());
        // Local, because in a clustered Vert.x another member's node with the same id would get every other message.
        this.consumer = vertx.eventBus().localConsumer(address, message -> onLoop(message, this::handle));
    }

    /** The failure of a request to an address without a handler. */
    static KvorumException notReady() {
        return new KvorumException(FailureCode.NOT_READY, "The node is starting or stopping; try again");
    }

    private void onLoop(Message<Object> message, Handler<Message<Object>> action) {
        if (Thread.currentThread() == loop) {
            action.handle(message);
        } else {
            context.runOnContext(now -> action.handle(message));
        }
    }

    private void handle(Message<Object> message) {
        if (isRegistered || servesLate.getAsBoolean()) {
            handler.handle(message);
        } else {
            refuse.accept(message, notReady());
        }
    }

    /** A message must not bypass an interceptor, which might have refused or changed it. */
    private void handleDiscarded(Message<Object> message) {
        if (servesLate.getAsBoolean()
                && !VertxConsumers.mayIntercept(context.owner().eventBus())) {
            VertxConsumers.keepAnswerable(message, context, this::handle);
        } else {
            onLoop(message, late -> refuse.accept(late, notReady()));
        }
    }

    @Override
    public void unregister() {
        isRegistered = false;
        VertxConsumers.onDiscard(consumer, this::handleDiscarded);
        // Vert.x removes the handler at once. The future only tells when the cluster manager has taken note.
        consumer.unregister();
    }
}

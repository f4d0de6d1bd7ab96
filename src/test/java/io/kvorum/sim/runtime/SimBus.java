package io.kvorum.sim.runtime;

import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The event bus of one simulated process, in place of {@code VertxBus}. Requests and responses are queued on the process's {@link SimLoop},
 * so a handler never runs inside its caller.
 *
 * <p>The bus loses no messages. A request fails with {@code NOT_READY} if its address has no handler, and with {@code OUTCOME_UNKNOWN} if
 * it times out.
 */
public final class SimBus implements Bus {
    private final SimLoop loop;
    private final Consumer<Throwable> onUnexpectedFailure;
    private Consumer<BusMessage<?>> observer = message -> {};
    /** The handler of each address. */
    private final Map<String, Function<BusMessage<?>, Future<?>>> handlers = new TreeMap<>();

    /**
     * Creates a bus without handlers.
     *
     * @param onUnexpectedFailure receives any failure of a handler that is not a {@link KvorumException}; a real node would log it
     */
    public SimBus(SimLoop loop, Consumer<Throwable> onUnexpectedFailure) {
        this.loop = loop;
        this.onUnexpectedFailure = onUnexpectedFailure;
    }

    @Override
    public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
        handlers.put(address, handler);
        return () -> handlers.remove(address);
    }

    /** Sets the observer that sees each request as it is sent, replacing the previous one. */
    public void onMessage(Consumer<BusMessage<?>> newObserver) {
        observer = newObserver;
    }

    public void close() {
        handlers.clear();
    }

    @Override
    public <A> Future<A> ask(String address, BusMessage<A> message, long timeoutMillis) {
        return ask(address, message, timeoutMillis, loop::enqueue, loop::enqueue);
    }

    /**
     * Sends a request, and lets the caller control its delivery. Front loops use this to add the delay of a {@link SimHop}.
     *
     * @param requestPath schedules the delivery of the request to the handler
     * @param responsePath schedules the delivery of the response to the caller
     */
    @SuppressWarnings("unchecked")
    public <A> Future<A> ask(
            String address,
            BusMessage<A> message,
            long timeoutMillis,
            Consumer<Runnable> requestPath,
            Consumer<Runnable> responsePath) {
        observer.accept(message);
        Promise<A> response = Promise.promise();
        Function<BusMessage<?>, Future<?>> handler = handlers.get(address);
        if (handler == null) {
            loop.enqueue(() -> response.tryFail(new KvorumException(
                    FailureCode.NOT_READY, "The node is starting or stopping: nobody listens at " + address)));
            return response.future();
        }
        Scheduler.Cancellable timeout = loop.after(
                Math.max(1, timeoutMillis),
                () -> response.tryFail(
                        new KvorumException(FailureCode.OUTCOME_UNKNOWN, "No answer from " + address + " in time")));
        requestPath.accept(() -> invoke(handler, message)
                .onComplete(result -> responsePath.accept(() -> {
                    timeout.cancel();
                    if (result.succeeded()) {
                        response.tryComplete((A) result.result());
                    } else {
                        response.tryFail(toKvorumException(result.cause()));
                    }
                })));
        return response.future();
    }

    private static Future<?> invoke(Function<BusMessage<?>, Future<?>> handler, BusMessage<?> message) {
        try {
            return handler.apply(message);
        } catch (RuntimeException e) {
            return Future.failedFuture(e);
        }
    }

    private KvorumException toKvorumException(Throwable failure) {
        if (failure instanceof KvorumException expected) {
            return expected;
        }
        onUnexpectedFailure.accept(failure);
        return new KvorumException(FailureCode.INTERNAL, "The node failed internally: " + failure);
    }
}

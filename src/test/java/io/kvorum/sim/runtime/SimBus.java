package io.kvorum.sim.runtime;

import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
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
    private final Consumer<Throwable> surprised;
    private Consumer<BusMessage<?>> spy = message -> {};
    /** The message types that succeed without reaching a handler. */
    private final Set<Class<?>> skipped = new HashSet<>();
    /** The handler of each address. */
    private final Map<String, Function<BusMessage<?>, Future<?>>> handlers = new TreeMap<>();

    /**
     * Creates a bus without handlers.
     *
     * @param surprised receives any failure of a handler that is not a {@link KvorumException}; a real node would log it
     */
    public SimBus(SimLoop loop, Consumer<Throwable> surprised) {
        this.loop = loop;
        this.surprised = surprised;
    }

    @Override
    public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
        handlers.put(address, handler);
        return () -> handlers.remove(address);
    }

    /** Sets the observer that sees each request as it is sent, replacing the previous one. */
    public void onMessage(Consumer<BusMessage<?>> other) {
        spy = other;
    }

    /** Stubs out a message type: its requests succeed immediately, and reach neither a handler nor the observer. */
    public void skip(Class<? extends BusMessage<Void>> type) {
        skipped.add(type);
    }

    public void close() {
        handlers.clear();
    }

    @Override
    public <A> Future<A> ask(String address, BusMessage<A> message, long timeoutMillis) {
        return ask(address, message, timeoutMillis, loop::later, loop::later);
    }

    /**
     * Sends a request, and lets the caller control its delivery. Front loops use this to add the delay of a {@link SimHop}.
     *
     * @param there schedules the delivery of the request to the handler
     * @param back schedules the delivery of the response to the caller
     */
    @SuppressWarnings("unchecked")
    public <A> Future<A> ask(
            String address,
            BusMessage<A> message,
            long timeoutMillis,
            Consumer<Runnable> there,
            Consumer<Runnable> back) {
        if (skipped.contains(message.getClass())) {
            return Future.succeededFuture();
        }
        spy.accept(message);
        Promise<A> answer = Promise.promise();
        Function<BusMessage<?>, Future<?>> handler = handlers.get(address);
        if (handler == null) {
            loop.later(() -> answer.tryFail(new KvorumException(
                    FailureCode.NOT_READY, "The node is starting or stopping: nobody listens at " + address)));
            return answer.future();
        }
        Scheduler.Cancellable timeout = loop.after(
                Math.max(1, timeoutMillis),
                () -> answer.tryFail(
                        new KvorumException(FailureCode.OUTCOME_UNKNOWN, "No answer from " + address + " in time")));
        there.accept(() -> handled(handler, message)
                .onComplete(done -> back.accept(() -> {
                    timeout.cancel();
                    if (done.succeeded()) {
                        answer.tryComplete((A) done.result());
                    } else {
                        answer.tryFail(known(done.cause()));
                    }
                })));
        return answer.future();
    }

    private static Future<?> handled(Function<BusMessage<?>, Future<?>> handler, BusMessage<?> message) {
        try {
            return handler.apply(message);
        } catch (RuntimeException e) {
            return Future.failedFuture(e);
        }
    }

    private KvorumException known(Throwable failure) {
        if (failure instanceof KvorumException already) {
            return already;
        }
        surprised.accept(failure);
        return new KvorumException(FailureCode.INTERNAL, "The node failed internally: " + failure);
    }
}

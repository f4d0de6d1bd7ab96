package io.kvorum.bus;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.MessageProducer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local event bus. Callable from any thread; answers come on the asker's context.
 *
 * <p>A message carries the promise of its answer. The bus's own replies cost a reply address and a timer for each
 * request, which on one event loop is more than the work behind most of them.
 *
 * <p>The questions that a loop asks of one address in the same turn travel in one message, for the same reason.
 *
 * <p>Those who ask share a lock, and whoever answers never waits for it: a loop that has a bus of its own waits for no other.
 */
public final class VertxBus implements Bus {
    private static final Logger LOG = LoggerFactory.getLogger(VertxBus.class);
    private static final DeliveryOptions LOCAL =
            new DeliveryOptions().setCodecName(IdentityCodec.NAME).setLocalOnly(true);
    private static final long SWEEP_MILLIS = 250;

    /** A message is answered in one task, which must not hold up its loop for long. */
    static final int MAX_GATHERED = 64;

    private final Vertx vertx;
    private final Map<String, Sender> senders = new ConcurrentHashMap<>();
    /** The questions without an answer, in a ring around this one, which is none. */
    private final Delivery open = new Delivery(null, null, Long.MAX_VALUE);

    private long sweeps;
    private boolean sweeping;

    /** Prepares the Vert.x for Kvorum's messages; any number of times. */
    public VertxBus(Vertx vertx) {
        this.vertx = vertx;
        registerCodec();
    }

    private void registerCodec() {
        try {
            vertx.eventBus().registerCodec(new IdentityCodec());
        } catch (IllegalStateException alreadyThere) {
            LOG.trace("The event bus codec is already registered in this Vert.x instance", alreadyThere);
        }
    }

    /** A question on its way to whoever answers it; linked to its neighbours while it is open. */
    private final class Delivery {
        private final BusMessage<?> request;
        private final Promise<Object> answer = Promise.promise();
        private final Context asker;
        private final Thread askingThread = Thread.currentThread();
        private final long lastSweep;
        private Delivery before = this;
        private Delivery after = this;

        Delivery(BusMessage<?> request, Context asker, long lastSweep) {
            this.request = request;
            this.asker = asker;
            this.lastSweep = lastSweep;
        }

        void answered(Object result) {
            onAsker(() -> {
                close(this);
                answer.tryComplete(result);
            });
        }

        void failed(KvorumException failure) {
            onAsker(() -> {
                close(this);
                answer.tryFail(failure);
            });
        }

        /** The asker closes it too: whoever answers need not wait for the askers' lock. */
        private void onAsker(Runnable completion) {
            // An event loop is one thread: what runs on it already need not be sent to it.
            if (Thread.currentThread() == askingThread) {
                completion.run();
            } else {
                asker.runOnContext(now -> completion.run());
            }
        }
    }

    @Override
    @SuppressWarnings("unchecked")
    public <A> Future<A> ask(String address, BusMessage<A> request, long timeoutMillis) {
        Delivery delivery = opened(request, Math.max(1, timeoutMillis));
        Sender known = senders.get(address);
        (known != null ? known : senders.computeIfAbsent(address, Sender::new)).send(delivery);
        return (Future<A>) delivery.answer.future();
    }

    /** The body of a message: questions to one address, in the order in which they were asked. */
    private record Deliveries(List<Delivery> all) {}

    /** The way to one address. */
    private final class Sender {
        private final String address;
        private final MessageProducer<Object> producer;

        /** The message that further questions of its loop may join; null when there is none. */
        private List<Delivery> gathered;

        Sender(String address) {
            this.address = address;
            this.producer = vertx.eventBus().sender(address, LOCAL);
        }

        void send(Delivery delivery) {
            if (!Context.isOnEventLoopThread()) {
                write(List.of(delivery));
                return;
            }
            List<Delivery> begun = gather(delivery);
            if (begun != null) {
                delivery.asker.runOnContext(later -> {
                    endGathering(begun);
                    write(begun);
                });
            }
        }

        /** Yields the message that the question begins; null when it has joined one. */
        private synchronized List<Delivery> gather(Delivery delivery) {
            boolean joins = gathered != null
                    && gathered.size() < MAX_GATHERED
                    && gathered.get(0).askingThread == delivery.askingThread;
            if (!joins) {
                gathered = new ArrayList<>();
            }
            gathered.add(delivery);
            return joins ? null : gathered;
        }

        @SuppressWarnings("ReferenceEquality") // a later message may be gathered by now
        private synchronized void endGathering(List<Delivery> message) {
            if (gathered == message) {
                gathered = null;
            }
        }

        private void write(List<Delivery> message) {
            producer.write(new Deliveries(message))
                    .onFailure(failure -> message.forEach(delivery -> delivery.failed(undelivered(address, failure))));
        }
    }

    private static KvorumException undelivered(String address, Throwable cause) {
        if (cause instanceof ReplyException reply && reply.failureType() == ReplyFailure.NO_HANDLERS) {
            return new KvorumException(FailureCode.NOT_READY, "The node is starting or stopping; try again");
        }
        return new KvorumException(FailureCode.INTERNAL, "The request to " + address + " failed: " + cause);
    }

    private synchronized Delivery opened(BusMessage<?> request, long timeoutMillis) {
        long lastSweep = sweeps + timeoutMillis / SWEEP_MILLIS + 2;
        Delivery delivery = new Delivery(request, vertx.getOrCreateContext(), lastSweep);
        delivery.before = open.before;
        delivery.after = open;
        open.before.after = delivery;
        open.before = delivery;
        if (!sweeping) {
            sweeping = true;
            vertx.setTimer(SWEEP_MILLIS, fired -> sweep());
        }
        return delivery;
    }

    /** Harmless for one that is closed already. */
    private synchronized void close(Delivery delivery) {
        delivery.before.after = delivery.after;
        delivery.after.before = delivery.before;
        delivery.before = delivery;
        delivery.after = delivery;
    }

    /** Only a handler that is stuck leaves a delivery open past its time, so a coarse look at all of them will do. */
    private void sweep() {
        List<Delivery> late = new ArrayList<>();
        synchronized (this) {
            sweeps++;
            for (Delivery delivery = open.after; delivery != open; delivery = delivery.after) {
                if (delivery.lastSweep <= sweeps) {
                    late.add(delivery);
                }
            }
            late.forEach(this::close);
            sweeping = open.after != open;
            if (sweeping) {
                vertx.setTimer(SWEEP_MILLIS, fired -> sweep());
            }
        }
        for (Delivery delivery : late) {
            delivery.failed(new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN,
                    "Internal request " + delivery.request.getClass().getSimpleName() + " timed out"));
        }
    }

    @Override
    public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
        return vertx.eventBus().localConsumer(address, message -> ((Deliveries) message.body())
                .all()
                .forEach(delivery -> answer(delivery, handler)))::unregister;
    }

    private static void answer(Delivery delivery, Function<BusMessage<?>, Future<?>> handler) {
        Future<?> result;
        try {
            result = handler.apply(delivery.request);
        } catch (RuntimeException e) {
            result = Future.failedFuture(e);
        }
        result.onComplete(delivery::answered, failure -> delivery.failed(known(failure)));
    }

    private static KvorumException known(Throwable failure) {
        if (failure instanceof KvorumException already) {
            return already;
        }
        LOG.error("A handler failed unexpectedly", failure);
        return new KvorumException(FailureCode.INTERNAL, "Internal error: " + failure);
    }
}

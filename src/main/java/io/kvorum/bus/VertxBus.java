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
import io.vertx.core.json.JsonObject;
import io.vertx.core.tracing.TracingPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Bus} on the local Vert.x event bus. Callable from any thread; a response arrives on the sender's context.
 *
 * <p>Each request carries the promise of its response. The event bus's own replies would cost a reply address and a
 * timer per request, which on a single event loop is more than the work behind most requests. For the same reason, the
 * requests that a loop sends to one address in one turn travel in a single event bus message.
 *
 * <p>The senders of one instance share a lock, which handlers never wait for. A loop with its own instance therefore
 * never waits for another loop.
 *
 * <p>An application's interceptors see these messages as empty JSON objects. They may delay a message or continue on another
 * thread: the handler still gets each sender's requests in order, on its own event loop.
 */
public final class VertxBus implements Bus {
    private static final Logger LOG = LoggerFactory.getLogger(VertxBus.class);
    private static final DeliveryOptions LOCAL = new DeliveryOptions()
            .setCodecName(IdentityCodec.NAME)
            .setLocalOnly(true)
            .setTracingPolicy(TracingPolicy.IGNORE);
    private static final long SWEEP_MILLIS = 250;

    /**
     * The maximum number of requests in one message. They are all handled in one task, which must not hold up its loop
     * for long.
     */
    static final int MAX_GATHERED = 64;

    private final Vertx vertx;
    private final Map<String, Sender> senders = new ConcurrentHashMap<>();
    /** The sentinel of a circular linked list of the requests that are awaiting a response. */
    private final Delivery open = new Delivery(null, null, Long.MAX_VALUE);

    /** The number of sweeps so far, which is the clock for timeouts. Guarded by {@code this}. */
    private long sweeps;

    /** Whether the next sweep's timer is set. Guarded by {@code this}. */
    private boolean sweeping;

    /** Registers Kvorum's codec with the Vert.x instance, which any number of buses may share. */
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

    /** A request in flight. It stays in the list of pending requests until it completes. */
    private final class Delivery {
        private final BusMessage<?> request;
        private final Promise<Object> answer = Promise.promise();
        private final Context asker;
        private final Thread askingThread = Thread.currentThread();
        /** The number of the sweep at which the request times out. */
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

        /**
         * Runs the completion on the sender's thread. The sender also unlinks the request, so the handler need not wait
         * for the senders' lock.
         */
        private void onAsker(Runnable completion) {
            // An event loop is one thread, so code that is already on it needs no hop.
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

    /** The requests of one event bus message, in the order in which they were sent. Only one thread gets to take them. */
    private static final class Batch {
        private final AtomicReference<List<Delivery>> untaken;

        Batch(List<Delivery> deliveries) {
            untaken = new AtomicReference<>(deliveries);
        }

        List<Delivery> take() {
            return untaken.getAndSet(List.of());
        }

        boolean isTaken() {
            return untaken.get().isEmpty();
        }

        boolean isAwaited() {
            return untaken.get().stream()
                    .anyMatch(delivery -> !delivery.answer.future().isComplete());
        }
    }

    /**
     * The body of an event bus message. It is an empty JSON object, because interceptors commonly expect one, and must not log
     * the keys and values of the node's clients. The fields are transient for serializers that use reflection.
     */
    private static final class Envelope extends JsonObject {
        private final transient Batch batch;
        private final transient Queue<Batch> inTransit;

        Envelope(Batch batch, Queue<Batch> inTransit) {
            this.batch = batch;
            this.inTransit = inTransit;
        }

        /** Takes the requests, preceded by any earlier ones of the same sender that an interceptor is holding back. */
        void open(Consumer<Delivery> each) {
            while (!batch.isTaken()) {
                Objects.requireNonNullElse(inTransit.poll(), batch).take().forEach(each);
            }
        }
    }

    /** The sender for one address, which batches the requests of a loop turn. */
    private final class Sender {
        private final String address;
        private final MessageProducer<Object> producer;

        /** The batches that were sent and have not reached the handler, the oldest first. */
        private final Queue<Batch> inTransit = new ConcurrentLinkedQueue<>();

        /** The unsent batch that further requests from the same loop may join; null if there is none. */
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

        /**
         * Adds the request to a batch. Returns the batch if the request began it, and null if the request joined an
         * existing one.
         */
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

        @SuppressWarnings("ReferenceEquality") // a later batch may be open by now
        private synchronized void endGathering(List<Delivery> message) {
            if (gathered == message) {
                gathered = null;
            }
        }

        private void write(List<Delivery> message) {
            Batch batch = new Batch(message);
            inTransit.add(batch);
            producer.write(new Envelope(batch, inTransit)).onFailure(failure -> {
                inTransit.remove(batch);
                batch.take().forEach(delivery -> delivery.failed(undelivered(address, failure)));
            });
        }
    }

    private static KvorumException undelivered(String address, Throwable cause) {
        if (cause instanceof ReplyException reply && reply.failureType() == ReplyFailure.NO_HANDLERS) {
            return LocalConsumer.notReady();
        }
        return new KvorumException(FailureCode.INTERNAL, "The request to " + address + " failed: " + cause);
    }

    private synchronized Delivery opened(BusMessage<?> request, long timeoutMillis) {
        // Add one sweep to round up, and another because the next sweep may be imminent.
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

    /** Unlinks a request from the list of pending ones. Idempotent. */
    private synchronized void close(Delivery delivery) {
        delivery.before.after = delivery.after;
        delivery.after.before = delivery.before;
        delivery.before = delivery;
        delivery.after = delivery;
    }

    /**
     * Fails the requests that have timed out. Only a stuck handler lets that happen, so a coarse periodic scan of all
     * pending requests is enough.
     */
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
        if (!late.isEmpty()) {
            // Otherwise an interceptor that drops every message would make these queues grow without limit.
            senders.values().forEach(sender -> sender.inTransit.removeIf(batch -> !batch.isAwaited()));
        }
    }

    @Override
    public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
        Consumer<Delivery> answer = delivery -> answer(delivery, handler);
        return new LocalConsumer(
                vertx, address, message -> ((Envelope) message.body()).open(answer), (message, refusal) -> ((Envelope)
                                message.body())
                        .open(delivery -> delivery.failed(refusal)));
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

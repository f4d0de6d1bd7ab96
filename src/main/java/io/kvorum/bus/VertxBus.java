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
    static final int MAX_BATCH_SIZE = 64;

    private final Vertx vertx;
    private final Map<String, Sender> senders = new ConcurrentHashMap<>();
    /** The sentinel of a circular linked list of the requests that are awaiting a response. */
    private final Delivery pending = new Delivery(null, null, Long.MAX_VALUE);

    /** The number of sweeps so far, which is the clock for timeouts. Guarded by {@code this}. */
    private long sweeps;

    /** Whether the next sweep's timer is set. Guarded by {@code this}. */
    private boolean sweepScheduled;

    /** Registers Kvorum's codec with the Vert.x instance, which any number of buses may share. */
    public VertxBus(Vertx vertx) {
        this.vertx = vertx;
        registerCodec();
    }

    private void registerCodec() {
        try {
            vertx.eventBus().registerCodec(new IdentityCodec());
        } catch (IllegalStateException alreadyRegistered) {
            LOG.trace("The event bus codec is already registered in this Vert.x instance", alreadyRegistered);
        }
    }

    /** A request in flight. It stays in the list of pending requests until it completes. */
    private final class Delivery {
        private final BusMessage<?> request;
        private final Promise<Object> response = Promise.promise();
        private final Context senderContext;
        private final Thread senderThread = Thread.currentThread();
        /** The number of the sweep at which the request times out. */
        private final long deadlineSweep;

        private Delivery previous = this;
        private Delivery next = this;

        Delivery(BusMessage<?> request, Context senderContext, long deadlineSweep) {
            this.request = request;
            this.senderContext = senderContext;
            this.deadlineSweep = deadlineSweep;
        }

        void complete(Object result) {
            runOnSender(() -> {
                removePending(this);
                response.tryComplete(result);
            });
        }

        void fail(KvorumException failure) {
            runOnSender(() -> {
                removePending(this);
                response.tryFail(failure);
            });
        }

        /**
         * Runs the completion on the sender's thread. The sender also unlinks the request, so the handler need not wait
         * for the senders' lock.
         */
        private void runOnSender(Runnable completion) {
            // An event loop is one thread, so code that is already on it needs no hop.
            if (Thread.currentThread() == senderThread) {
                completion.run();
            } else {
                senderContext.runOnContext(now -> completion.run());
            }
        }
    }

    @Override
    @SuppressWarnings("unchecked")
    public <A> Future<A> ask(String address, BusMessage<A> request, long timeoutMillis) {
        Delivery delivery = addPending(request, Math.max(1, timeoutMillis));
        Sender existing = senders.get(address);
        (existing != null ? existing : senders.computeIfAbsent(address, Sender::new)).send(delivery);
        return (Future<A>) delivery.response.future();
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
                    .anyMatch(delivery -> !delivery.response.future().isComplete());
        }
    }

    /**
     * The body of an event bus message. It is an empty JSON object, because interceptors commonly expect one, and must not log
     * the keys and values of the node's clients. The fields are transient for serializers that use reflection.
     */
    private static final class Envelope extends JsonObject {
        private final transient Batch batch;
        private final transient Queue<Batch> inFlight;

        Envelope(Batch batch, Queue<Batch> inFlight) {
            this.batch = batch;
            this.inFlight = inFlight;
        }

        /** Takes the requests, preceded by any earlier ones of the same sender that an interceptor is holding back. */
        void deliver(Consumer<Delivery> each) {
            while (!batch.isTaken()) {
                Objects.requireNonNullElse(inFlight.poll(), batch).take().forEach(each);
            }
        }
    }

    /** The sender for one address, which batches the requests of a loop turn. */
    private final class Sender {
        private final String address;
        private final MessageProducer<Object> producer;

        /** The batches that were sent and have not reached the handler, the oldest first. */
        private final Queue<Batch> inFlight = new ConcurrentLinkedQueue<>();

        /** The unsent batch that further requests from the same loop may join; null if there is none. */
        private List<Delivery> openBatch;

        Sender(String address) {
            this.address = address;
            this.producer = vertx.eventBus().sender(address, LOCAL);
        }

        void send(Delivery delivery) {
            if (!Context.isOnEventLoopThread()) {
                write(List.of(delivery));
                return;
            }
            List<Delivery> newBatch = addToBatch(delivery);
            if (newBatch != null) {
                delivery.senderContext.runOnContext(later -> {
                    sealBatch(newBatch);
                    write(newBatch);
                });
            }
        }

        /**
         * Adds the request to a batch. Returns the batch if the request began it, and null if the request joined an
         * existing one.
         */
        private synchronized List<Delivery> addToBatch(Delivery delivery) {
            boolean joins = openBatch != null
                    && openBatch.size() < MAX_BATCH_SIZE
                    && openBatch.get(0).senderThread == delivery.senderThread;
            if (!joins) {
                openBatch = new ArrayList<>();
            }
            openBatch.add(delivery);
            return joins ? null : openBatch;
        }

        @SuppressWarnings("ReferenceEquality") // a later batch may be open by now
        private synchronized void sealBatch(List<Delivery> message) {
            if (openBatch == message) {
                openBatch = null;
            }
        }

        private void write(List<Delivery> message) {
            Batch batch = new Batch(message);
            inFlight.add(batch);
            producer.write(new Envelope(batch, inFlight)).onFailure(failure -> {
                inFlight.remove(batch);
                batch.take().forEach(delivery -> delivery.fail(deliveryFailure(address, failure)));
            });
        }
    }

    private static KvorumException deliveryFailure(String address, Throwable cause) {
        if (cause instanceof ReplyException reply && reply.failureType() == ReplyFailure.NO_HANDLERS) {
            return LocalConsumer.notReady();
        }
        return new KvorumException(FailureCode.INTERNAL, "The request to " + address + " failed: " + cause);
    }

    private synchronized Delivery addPending(BusMessage<?> request, long timeoutMillis) {
        // Add one sweep to round up, and another because the next sweep may be imminent.
        long deadlineSweep = sweeps + timeoutMillis / SWEEP_MILLIS + 2;
        Delivery delivery = new Delivery(request, vertx.getOrCreateContext(), deadlineSweep);
        delivery.previous = pending.previous;
        delivery.next = pending;
        pending.previous.next = delivery;
        pending.previous = delivery;
        if (!sweepScheduled) {
            sweepScheduled = true;
            vertx.setTimer(SWEEP_MILLIS, fired -> sweep());
        }
        return delivery;
    }

    /** Unlinks a request from the list of pending ones. Idempotent. */
    private synchronized void removePending(Delivery delivery) {
        delivery.previous.next = delivery.next;
        delivery.next.previous = delivery.previous;
        delivery.previous = delivery;
        delivery.next = delivery;
    }

    /**
     * Fails the requests that have timed out. Only a stuck handler lets that happen, so a coarse periodic scan of all
     * pending requests is enough.
     */
    private void sweep() {
        List<Delivery> timedOut = new ArrayList<>();
        synchronized (this) {
            sweeps++;
            for (Delivery delivery = pending.next; delivery != pending; delivery = delivery.next) {
                if (delivery.deadlineSweep <= sweeps) {
                    timedOut.add(delivery);
                }
            }
            timedOut.forEach(this::removePending);
            sweepScheduled = pending.next != pending;
            if (sweepScheduled) {
                vertx.setTimer(SWEEP_MILLIS, fired -> sweep());
            }
        }
        for (Delivery delivery : timedOut) {
            delivery.fail(new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN,
                    "Internal request " + delivery.request.getClass().getSimpleName() + " timed out"));
        }
        if (!timedOut.isEmpty()) {
            // Otherwise an interceptor that drops every message would make these queues grow without limit.
            senders.values().forEach(sender -> sender.inFlight.removeIf(batch -> !batch.isAwaited()));
        }
    }

    @Override
    public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
        Consumer<Delivery> dispatcher = delivery -> dispatch(delivery, handler);
        return new LocalConsumer(
                vertx,
                address,
                message -> ((Envelope) message.body()).deliver(dispatcher),
                (message, refusal) -> ((Envelope) message.body()).deliver(delivery -> delivery.fail(refusal)),
                () -> false);
    }

    private static void dispatch(Delivery delivery, Function<BusMessage<?>, Future<?>> handler) {
        Future<?> result;
        try {
            result = handler.apply(delivery.request);
        } catch (RuntimeException e) {
            result = Future.failedFuture(e);
        }
        result.onComplete(delivery::complete, failure -> delivery.fail(toKvorumException(failure)));
    }

    private static KvorumException toKvorumException(Throwable failure) {
        if (failure instanceof KvorumException expected) {
            return expected;
        }
        LOG.error("A handler failed unexpectedly", failure);
        return new KvorumException(FailureCode.INTERNAL, "Internal error: " + failure);
    }
}

package io.kvorum.node.storage;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.StorageMessages;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.fast.Utf8;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.storage.table.Prefetcher;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The bounded request queue of a store that runs on its own thread.
 *
 * <p>A request waits for the prefetch of its keys, and for earlier requests for any of the same keys. It does not wait
 * for other requests, because a single disk read can stall for 100 ms. The exception is a long run of requests that
 * arrive together in key order, as the items of a bulk write do: one scan prefetches for all of them. A request that the
 * queue refuses has had no effect.
 */
public final class StorageQueue {
    private final Function<BusMessage<?>, Future<?>> service;
    private final Prefetcher prefetcher;
    private final Scheduler loop;
    private final Executor storeThread;
    private final Clock clock;
    private final long maxBytes;
    private final long maxWaitMillis;
    /** The heap held by requests that have no response yet. */
    private final AtomicLong bytes = new AtomicLong();
    /** The number of transfer pages among those requests. */
    private final AtomicInteger pages = new AtomicInteger();
    /** The requests that have not been handed to the store's thread yet. Used on the event loop. */
    private List<QueuedRequest> arrivals = new ArrayList<>();
    /** The latest waiting request for each key. Used on the store's thread. */
    private final Map<String, QueuedRequest> lastByKey = new HashMap<>();

    private static final class QueuedRequest {
        private final BusMessage<?> message;
        private final StorageDemand demand;
        private final long arrivedNanos;
        private final Promise<Object> response = Promise.promise();
        /** The next request in line for each of its keys. */
        private final List<QueuedRequest> successors = new ArrayList<>();

        /**
         * What the request still waits for: one for its own prefetch, plus one for each key on which it has a
         * predecessor.
         */
        private int blockers = 1;

        QueuedRequest(BusMessage<?> message, StorageDemand demand, long arrivedNanos) {
            this.message = message;
            this.demand = demand;
            this.arrivedNanos = arrivedNanos;
        }

        /** The key of a request that has exactly one. */
        String key() {
            return demand.keys().get(0);
        }
    }

    /**
     * Creates an empty queue.
     *
     * @param service handles requests on the store's thread
     * @param loop the event loop on which requests arrive
     * @param maxBytes the heap limit for requests without a response; a single request may exceed it
     * @param maxWaitMillis a request that has waited longer is refused, because its caller has given up
     */
    StorageQueue(
            Function<BusMessage<?>, Future<?>> service,
            Prefetcher prefetcher,
            Scheduler loop,
            Executor storeThread,
            Clock clock,
            long maxBytes,
            long maxWaitMillis) {
        this.service = service;
        this.prefetcher = prefetcher;
        this.loop = loop;
        this.storeThread = storeThread;
        this.clock = clock;
        this.maxBytes = maxBytes;
        this.maxWaitMillis = maxWaitMillis;
    }

    /** Accepts a request on the verticle's event loop. The future may complete on the store's thread. */
    public Future<?> handle(BusMessage<?> message) {
        StorageDemand demand = StorageDemand.of(message);
        long usedBytes = bytes.get();
        // Pages from many sources must leave room for clients.
        long limit = isTransferPage(message) && pages.get() > 0 ? maxBytes / 2 : maxBytes;
        if (demand.bytes() > 0 && usedBytes > 0 && usedBytes + demand.bytes() > limit) {
            return Future.failedFuture(overloaded("The request was rejected because the storage queue is full ("
                    + usedBytes + " of " + limit + " bytes in use)"));
        }
        bytes.addAndGet(demand.bytes());
        if (isTransferPage(message)) {
            pages.incrementAndGet();
        }
        QueuedRequest request = new QueuedRequest(message, demand, clock.nanoTime());
        arrivals.add(request);
        if (arrivals.size() == 1) {
            loop.soon(this::handOver);
        }
        return request.response.future();
    }

    private void handOver() {
        List<QueuedRequest> batch = arrivals;
        arrivals = new ArrayList<>();
        storeThread.execute(() -> enqueue(batch));
    }

    private static boolean isTransferPage(BusMessage<?> message) {
        return message instanceof StorageMessages.Receive;
    }

    private void enqueue(List<QueuedRequest> batch) {
        List<QueuedRequest> ascending = new ArrayList<>();
        for (QueuedRequest request : batch) {
            placeBehindPredecessors(request);
            if (request.demand.keys().size() != 1) {
                prefetch(request);
                continue;
            }
            if (!ascending.isEmpty()
                    && Utf8.compare(ascending.get(ascending.size() - 1).key(), request.key()) >= 0) {
                prefetchAscending(ascending);
                ascending.clear();
            }
            ascending.add(request);
        }
        prefetchAscending(ascending);
    }

    private void prefetchAscending(List<QueuedRequest> ascending) {
        if (ascending.size() < Prefetcher.MIN_SCANNED_KEYS) {
            ascending.forEach(this::prefetch);
            return;
        }
        List<QueuedRequest> run = List.copyOf(ascending);
        List<String> keys = run.stream().map(QueuedRequest::key).toList();
        afterPrefetch(then -> prefetcher.scan(keys, then), () -> run.forEach(this::prefetch));
    }

    private void prefetch(QueuedRequest request) {
        afterPrefetch(then -> prefetcher.keys(request.demand.keys(), then), () -> unblock(request));
    }

    /** Continues even if the prefetch throws, which would otherwise strand all requests that arrived with it. */
    private static void afterPrefetch(Consumer<Runnable> prefetch, Runnable next) {
        Promise<Void> ended = Promise.promise();
        ended.future().onComplete(unused -> next.run());
        try {
            prefetch.accept(ended::tryComplete);
        } catch (RuntimeException | OutOfMemoryError e) {
            if (!ended.tryComplete()) {
                throw e;
            }
        }
    }

    private void placeBehindPredecessors(QueuedRequest request) {
        for (String key : request.demand.keys()) {
            QueuedRequest predecessor = lastByKey.put(key, request);
            if (predecessor != null) {
                predecessor.successors.add(request);
                request.blockers++;
            }
        }
    }

    /**
     * Runs the requests that become unblocked. It loops instead of recursing, because thousands of requests for a hot
     * key may wait behind one read.
     */
    private void unblock(QueuedRequest first) {
        Queue<QueuedRequest> toUnblock = new ArrayDeque<>(1);
        for (QueuedRequest next = first; next != null; next = toUnblock.poll()) {
            if (--next.blockers == 0) {
                run(next);
                toUnblock.addAll(next.successors);
            }
        }
    }

    private void run(QueuedRequest request) {
        request.demand.keys().forEach(key -> lastByKey.remove(key, request));
        execute(request).onComplete((response, failure) -> {
            bytes.addAndGet(-request.demand.bytes());
            if (isTransferPage(request.message)) {
                pages.decrementAndGet();
            }
            request.response.complete(response, failure);
        });
    }

    private Future<?> execute(QueuedRequest request) {
        long waitedMillis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - request.arrivedNanos);
        if (request.demand.bytes() > 0 && waitedMillis > maxWaitMillis) {
            return Future.failedFuture(overloaded("The request was rejected after waiting " + waitedMillis + " ms"));
        }
        try {
            return service.apply(request.message);
        } catch (RuntimeException | OutOfMemoryError e) {
            // If this escaped, later requests for the same keys would wait forever.
            return Future.failedFuture(e);
        }
    }

    private static KvorumException overloaded(String what) {
        return new KvorumException(FailureCode.OVERLOADED, "The disk is hung or too slow. " + what);
    }
}

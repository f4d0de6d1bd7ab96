package io.kvorum.peer;

import io.kvorum.cluster.Pipelining;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * A queue that combines items for one peer into batched calls ("smart batching"). Two calls may be in flight, or
 * only one if it carries many items. Items that arrive meanwhile, or in the same loop turn, go into the next call.
 * Under light load every item leaves at once. Under heavy load a call carries hundreds of items, because an extra call
 * then costs more than the wait.
 *
 * <p>For a distant peer the wait costs more, so further calls are {@linkplain Pipelining pipelined}, as long as all calls
 * in flight together carry no more than one full batch. Used on one loop, except for {@link #waiting}.
 *
 * @param <I> the type of an item
 * @param <O> the result for each item
 */
final class PeerBatcher<I, O> {
    private static final int MAX_IN_FLIGHT = 2;
    /** While a call with more items than this is in flight, only pipelined calls start. */
    private static final int FEW_ITEMS = 8;
    /** The maximum backlog, in full batches. Further items are refused instead of queued. */
    private static final int MAX_WAITING_BATCHES = 8;

    /** The parameters of {@link Pipelining}. */
    private static final long NEAR_MILLIS = 1;

    private static final int CALL_COST = 6;

    private final Call<I, O> call;
    private final ToIntFunction<I> weigher;
    private final Predicate<I> isUnsized;
    private final Memory memory;
    private final PipelinePermits permits;
    private final Pipelining pipelining = new Pipelining(NEAR_MILLIS, CALL_COST);
    private final Clock clock;
    private final Consumer<Runnable> soon;
    private final int maxItems;
    private final long maxBytes;
    private final ArrayDeque<Entry<I, O>> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private int waitingUnsized;
    private int inFlight;
    private int itemsInFlight;
    private long bytesInFlight;
    private int largeInFlight;
    private boolean sendScheduled;
    /** A copy of the queue's length for metrics scrapes, because the queue itself is not thread-safe. */
    private volatile int publishedWaiting;

    /** One call that carries a batch. */
    @FunctionalInterface
    interface Call<I, O> {
        /**
         * Sends a batch.
         *
         * @param timeoutMillis the time left until the latest deadline among the items
         * @return one future for each item, in order; or a failure that applies to all items
         */
        Future<List<Future<O>>> send(List<I> items, long timeoutMillis);
    }

    /** The memory limit that a batcher shares with others; see {@link CallBacklog}. */
    interface Memory {
        /**
         * Counts an item until {@link #release}, or returns false if there is no room for it.
         *
         * @param mustQueue whether the item would wait behind others
         */
        boolean tryTake(int itemBytes, boolean mustQueue);

        void release(int itemBytes);
    }

    private record Entry<I, O>(I item, int bytes, long deadlineNanos, Promise<O> promise) {}

    /**
     * @param weigher returns an item's size in a request body, in bytes
     * @param isUnsized whether an item's result may be a large value for which no memory is reserved. A pipelined call
     *     takes a permit for each such item
     * @param soon runs a task after the loop has handled the events that have already arrived
     * @param maxItems the maximum number of items in one call
     * @param maxBytes the maximum size of one call; a single larger item is sent alone
     */
    PeerBatcher(
            Call<I, O> call,
            ToIntFunction<I> weigher,
            Predicate<I> isUnsized,
            Memory memory,
            PipelinePermits permits,
            Clock clock,
            Consumer<Runnable> soon,
            int maxItems,
            long maxBytes) {
        this.call = call;
        this.weigher = weigher;
        this.isUnsized = isUnsized;
        this.memory = memory;
        this.permits = permits;
        this.clock = clock;
        this.soon = soon;
        this.maxItems = maxItems;
        this.maxBytes = maxBytes;
    }

    Future<O> submit(I item, long deadlineNanos) {
        int bytes = weigher.applyAsInt(item);
        boolean full = waiting.size() >= maxItems * MAX_WAITING_BATCHES
                || (!waiting.isEmpty() && waitingBytes + bytes > maxBytes * MAX_WAITING_BATCHES);
        if (full || !memory.tryTake(bytes, !waiting.isEmpty())) {
            return Future.failedFuture(new KvorumException(
                    FailureCode.OVERLOADED,
                    "The outgoing request queue is full (" + waiting.size() + " waiting); try again later"));
        }
        Entry<I, O> entry = new Entry<>(item, bytes, deadlineNanos, Promise.promise());
        waiting.add(entry);
        waitingBytes += bytes;
        waitingUnsized += isUnsized.test(item) ? 1 : 0;
        publishedWaiting = waiting.size();
        sendSoon();
        return entry.promise().future();
    }

    private void sendSoon() {
        if (!sendScheduled && maySend()) {
            sendScheduled = true;
            soon.accept(() -> {
                sendScheduled = false;
                sendNext();
            });
        }
    }

    private boolean maySend() {
        return !isBusy() || mayPipeline();
    }

    private boolean isBusy() {
        return inFlight >= MAX_IN_FLIGHT || largeInFlight > 0;
    }

    private boolean mayPipeline() {
        return itemsInFlight + waiting.size() <= maxItems
                && bytesInFlight + waitingBytes <= maxBytes
                && permits.has(permitsNeeded())
                && pipelining.allows(waiting.size(), clock.nanoTime());
    }

    private int permitsNeeded() {
        return isBusy() ? Math.max(1, waitingUnsized) : 0;
    }

    private void sendNext() {
        while (!waiting.isEmpty() && maySend()) {
            int needed = permitsNeeded();
            List<Entry<I, O>> batch = takeBatch();
            if (!batch.isEmpty()) {
                send(batch, needed);
            }
        }
        publishedWaiting = waiting.size();
    }

    private List<Entry<I, O>> takeBatch() {
        List<Entry<I, O>> batch = new ArrayList<>(Math.min(waiting.size(), maxItems));
        long now = clock.nanoTime();
        long bytes = 0;
        while (!waiting.isEmpty() && batch.size() < maxItems) {
            Entry<I, O> next = waiting.peek();
            if (!batch.isEmpty() && bytes + next.bytes() > maxBytes) {
                break;
            }
            waiting.remove();
            waitingBytes -= next.bytes();
            waitingUnsized -= isUnsized.test(next.item()) ? 1 : 0;
            if (next.deadlineNanos() - now <= 0) {
                memory.release(next.bytes());
                next.promise()
                        .fail(new KvorumException(
                                FailureCode.DEADLINE_EXPIRED, "The request timed out while waiting to be sent"));
            } else {
                bytes += next.bytes();
                batch.add(next);
            }
        }
        return batch;
    }

    private void send(List<Entry<I, O>> batch, int heldPermits) {
        int large = batch.size() > FEW_ITEMS ? 1 : 0;
        long now = clock.nanoTime();
        if (inFlight == 0) {
            pipelining.resumed(now);
        }
        inFlight++;
        largeInFlight += large;
        itemsInFlight += batch.size();
        permits.take(heldPermits);
        long longest = 1;
        List<I> items = new ArrayList<>(batch.size());
        for (Entry<I, O> entry : batch) {
            items.add(entry.item());
            bytesInFlight += entry.bytes();
            longest = Math.max(longest, TimeUnit.NANOSECONDS.toMillis(entry.deadlineNanos() - now));
        }
        trySend(items, longest).onComplete(done -> {
            inFlight--;
            largeInFlight -= large;
            itemsInFlight -= batch.size();
            permits.release(heldPermits);
            for (Entry<I, O> entry : batch) {
                bytesInFlight -= entry.bytes();
                memory.release(entry.bytes());
            }
            if (done.succeeded()) {
                // All calls of a batcher are of one kind, so one base time is enough.
                pipelining.served(false, now, clock.nanoTime());
                for (int i = 0; i < batch.size(); i++) {
                    done.result().get(i).onComplete(batch.get(i).promise());
                }
            } else {
                batch.forEach(entry -> entry.promise().fail(done.cause()));
            }
            sendNext();
        });
    }

    /**
     * Sends a batch, and turns an exception into a failed future. Otherwise the call would stay in flight and block the
     * queue forever.
     */
    private Future<List<Future<O>>> trySend(List<I> items, long timeoutMillis) {
        try {
            return call.send(items, timeoutMillis);
        } catch (RuntimeException e) {
            return Future.failedFuture(e);
        }
    }

    /** Fails all unsent items. None of them can have been applied. */
    void failWaiting(KvorumException failure) {
        while (!waiting.isEmpty()) {
            Entry<I, O> entry = waiting.remove();
            memory.release(entry.bytes());
            entry.promise().fail(failure);
        }
        waitingBytes = 0;
        waitingUnsized = 0;
        publishedWaiting = 0;
    }

    /** The number of unsent items. Callable from any thread. */
    int waiting() {
        return publishedWaiting;
    }
}

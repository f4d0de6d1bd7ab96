package io.kvorum.recipe;

import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Applies the writes of one client to one map in the order of their calls. Each key has one write under way, because requests that are
 * sent together may overtake each other. Used on one context.
 */
final class MapWrites {
    private final Scheduler scheduler;
    private final Runnable whenUnused;

    /** The writes of each key that have not ended, oldest first. */
    private final Map<String, Deque<Write<?>>> queues = new HashMap<>();

    /** Succeeds when the last {@code clear} has ended. */
    private Future<Void> cleared = Future.succeededFuture();

    private int unfinished;

    /** @param whenUnused runs when all writes have ended */
    MapWrites(Scheduler scheduler, Runnable whenUnused) {
        this.scheduler = scheduler;
        this.whenUnused = whenUnused;
    }

    /** A write that replaces whatever is there. Of several that wait in a row, only the last is sent. */
    Future<Void> put(String key, Supplier<Future<Void>> request) {
        return add(key, new Write<>(request, true, cleared));
    }

    /** A write that depends on the value before it. */
    <T> Future<T> swap(String key, Supplier<Future<T>> request) {
        return add(key, new Write<>(request, false, cleared));
    }

    /** A write that touches all keys. */
    Future<Void> clear(Supplier<Future<Void>> request) {
        Future<Void> result = allEnded().compose(now -> request.get());
        cleared = result.otherwiseEmpty();
        return counted(result);
    }

    /** Succeeds when the writes so far that touch a key have ended, also if they failed. */
    Future<Void> ended(String key) {
        Future<Void> lastClear = cleared;
        Deque<Write<?>> queue = queues.get(key);
        return queue == null ? lastClear : queue.getLast().result.future().transform(any -> lastClear);
    }

    /** Succeeds when all writes so far have ended, also if they failed. */
    Future<Void> allEnded() {
        return queues.isEmpty()
                ? cleared
                : Future.all(queues.keySet().stream().map(this::ended).toList()).mapEmpty();
    }

    private <T> Future<T> add(String key, Write<T> write) {
        Future<T> result = counted(write.result.future());
        Deque<Write<?>> queue = queues.computeIfAbsent(key, any -> new ArrayDeque<>());
        queue.add(write);
        if (queue.size() == 1) {
            sendNext(key, queue);
        }
        return result;
    }

    private <T> Future<T> counted(Future<T> write) {
        unfinished++;
        return write.andThen(any -> {
            if (--unfinished == 0) {
                whenUnused.run();
            }
        });
    }

    /** Sends the oldest write, or the last of the puts that replace it. */
    private void sendNext(String key, Deque<Write<?>> queue) {
        List<Write<?>> batch = new ArrayList<>();
        for (Write<?> write : queue) {
            if (!batch.isEmpty() && !write.replaces(queue.getFirst())) {
                break;
            }
            batch.add(write);
        }
        Future<?> sent = batch.get(batch.size() - 1).send();
        // Continue in a separate task, because a long queue of requests that fail at once would overflow the stack.
        sent.onComplete(any -> scheduler.soon(() -> answered(key, queue, batch, sent.cause())));
    }

    /** @param failure the failure of the batch's last write, or null if it succeeded */
    private void answered(String key, Deque<Write<?>> queue, List<Write<?>> batch, Throwable failure) {
        boolean unavailable = Retries.isTransient(failure);
        if (failure != null && !unavailable && batch.size() > 1) {
            // A put that was refused, perhaps for its size, has replaced nothing.
            batch.forEach(write -> write.mergeable = false);
            sendNext(key, queue);
            return;
        }
        // Fail the whole queue. If each write waited for its own timeout, the queue would grow throughout an outage.
        List<Write<?>> ending = unavailable ? List.copyOf(queue) : batch;
        ending.forEach(write -> queue.remove());
        if (queue.isEmpty()) {
            queues.remove(key);
        } else {
            sendNext(key, queue);
        }
        ending.forEach(write -> write.end(failure));
    }

    private static final class Write<T> {
        private final Supplier<Future<T>> request;
        private final Future<Void> clearBefore;
        private final Promise<T> result = Promise.promise();
        private boolean mergeable;
        private T answer;

        Write(Supplier<Future<T>> request, boolean mergeable, Future<Void> clearBefore) {
            this.request = request;
            this.mergeable = mergeable;
            this.clearBefore = clearBefore;
        }

        /** Whether this put makes the earlier one redundant. Not across a {@code clear}, which must run between the two. */
        boolean replaces(Write<?> earlier) {
            return mergeable && earlier.mergeable && clearBefore == earlier.clearBefore;
        }

        Future<T> send() {
            return clearBefore.compose(now -> request.get()).andThen(sent -> answer = sent.result());
        }

        void end(Throwable failure) {
            result.complete(answer, failure);
        }
    }
}

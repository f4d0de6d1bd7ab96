package io.kvorum.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Passes on a few calls at a time, so that a burst neither fills the client's queue nor times out in it. Confined to one event loop. */
final class Throttle {
    static final int MAX_RUNNING = 256;
    static final int MAX_WAITING = 250_000;

    /** After so long without any answer, the store counts as down. Just below the client's default timeout. */
    private static final long OUTAGE_MILLIS = 4_500;

    private final LoopTimers scheduler;
    private final Predicate<Throwable> isUnanswered;
    private final Deque<Promise<Void>> waiting = new ArrayDeque<>();
    private int running;
    private long progressMillis;

    Throttle(LoopTimers scheduler, Predicate<Throwable> isUnanswered) {
        this.scheduler = scheduler;
        this.isUnanswered = isUnanswered;
    }

    <T> Future<T> run(Supplier<Future<T>> call) {
        if (waiting.size() == MAX_WAITING) {
            return Future.failedFuture(
                    new IllegalStateException(
                            MAX_WAITING
                                    + " calls are waiting for Kvorum already, so this one was not sent. Wait for some before you make more"));
        }
        if (running == 0) {
            progressMillis = scheduler.monotonicMillis();
        }
        Promise<Void> turn = Promise.promise();
        if (running < MAX_RUNNING) {
            running++;
            turn.complete();
        } else {
            waiting.add(turn);
        }
        return turn.future()
                .compose(now ->
                        Future.succeededFuture().compose(begun -> call.get()).andThen(end -> ended(end.cause())));
    }

    /** Fails the calls that have not been passed on. */
    void failWaiting(Throwable failure) {
        List<Promise<Void>> failing = List.copyOf(waiting);
        waiting.clear();
        failing.forEach(turn -> turn.fail(failure));
    }

    private void ended(Throwable failure) {
        if (failure == null || !isUnanswered.test(failure)) {
            progressMillis = scheduler.monotonicMillis();
        } else if (scheduler.monotonicMillis() - progressMillis >= OUTAGE_MILLIS) {
            // Each few would otherwise wait for a timeout of their own.
            failWaiting(failure);
        }
        Promise<Void> next = waiting.poll();
        if (next == null) {
            running--;
        } else {
            // In a task of its own, because many calls that fail at once would overflow the stack.
            scheduler.after(0).onComplete(next);
        }
    }
}

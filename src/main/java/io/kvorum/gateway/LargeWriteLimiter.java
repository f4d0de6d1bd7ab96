package io.kvorum.gateway;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * A FIFO queue that lets only a few large writes run at a time. All at once, they would fill the event loop, the log's
 * batches and the calls to peers, and every small request would wait behind megabytes of data. Used on one event loop.
 */
final class LargeWriteLimiter {
    /** The maximum total size of the running writes. A larger write runs alone. */
    private static final int TOGETHER_BYTES = 1024 * 1024;
    /**
     * A write that runs longer than this, for example because a peer does not respond, no longer holds up the others.
     */
    private static final long INSIDE_MILLIS = 100;

    private final Scheduler scheduler;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    /** The total size of the running writes that still count against the limit. */
    private long inside;

    /** Guards {@link #letIn} against reentrant calls. */
    private boolean lettingIn;

    LargeWriteLimiter(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    private record Waiting(int bytes, Promise<Void> turn) {}

    /**
     * Runs a write when its turn comes. A small write runs at once.
     *
     * @param patienceMillis how long the write may wait for its turn before it fails with DEADLINE_EXPIRED
     */
    <T> Future<T> pass(int bytes, long patienceMillis, Supplier<Future<T>> work) {
        if (bytes <= Record.SMALL_BYTES) {
            return work.get();
        }
        Waiting next = new Waiting(bytes, Promise.promise());
        Future<T> done = next.turn().future().compose(entered -> inside(bytes, work));
        waiting.add(next);
        letIn();
        if (!next.turn().future().isComplete()) {
            Scheduler.Cancellable alarm = scheduler.after(Math.max(0, patienceMillis), () -> giveUp(next));
            next.turn().future().onComplete(ended -> alarm.cancel());
        }
        return done;
    }

    private void giveUp(Waiting late) {
        waiting.remove(late);
        late.turn()
                .fail(new KvorumException(
                        FailureCode.DEADLINE_EXPIRED,
                        "The request timed out while queued behind large writes and was not applied; try again"));
        letIn();
    }

    /**
     * Starts the waiting writes that fit. Iterates instead of recursing, because thousands of writes may each finish at
     * once and start the next.
     */
    private void letIn() {
        if (lettingIn) {
            return;
        }
        lettingIn = true;
        try {
            while (!waiting.isEmpty() && (inside == 0 || inside + waiting.peek().bytes() <= TOGETHER_BYTES)) {
                Waiting next = waiting.remove();
                inside += next.bytes();
                next.turn().complete();
            }
        } finally {
            lettingIn = false;
        }
    }

    private <T> Future<T> inside(int bytes, Supplier<Future<T>> work) {
        boolean[] left = new boolean[1];
        Runnable leave = () -> {
            if (!left[0]) {
                left[0] = true;
                inside -= bytes;
                letIn();
            }
        };
        Scheduler.Cancellable patience = scheduler.after(INSIDE_MILLIS, leave);
        return Future.<Void>succeededFuture().compose(now -> work.get()).onComplete(done -> {
            patience.cancel();
            leave.run();
        });
    }
}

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
 * Lets writes of large values pass a few at a time, in the order they came. All at once they would fill the loop, the log's
 * batches and the calls to the peers, and every small request would wait for megabytes of theirs. Used on one event loop.
 */
final class LargeWriteLimiter {
    /** So many bytes may be inside together; a larger write is inside alone. */
    private static final int TOGETHER_BYTES = 1024 * 1024;
    /** One that takes longer, for a peer does not answer for example, does not hold up the others any more. */
    private static final long INSIDE_MILLIS = 100;

    private final Scheduler scheduler;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long inside;
    private boolean lettingIn;

    LargeWriteLimiter(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    private record Waiting(int bytes, Promise<Void> turn) {}

    /**
     * Does the work when its turn comes.
     *
     * @param patienceMillis fails with DEADLINE_EXPIRED when it has not come by then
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

    /** A loop, also for those that are through at once: there may be thousands, and each would call for the next. */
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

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
    private static final int MAX_IN_FLIGHT_BYTES = 1024 * 1024;
    /**
     * A write that runs longer than this, for example because a peer does not respond, no longer holds up the others.
     */
    private static final long MAX_HOLD_MILLIS = 100;

    private final Scheduler scheduler;
    private final Queue<QueuedWrite> queue = new ArrayDeque<>();
    /** The total size of the running writes that still count against the limit. */
    private long inFlightBytes;

    /** Guards {@link #drain} against reentrant calls. */
    private boolean draining;

    LargeWriteLimiter(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    private record QueuedWrite(int bytes, Promise<Void> turn) {}

    /**
     * Runs a write when its turn comes. A small write runs at once.
     *
     * @param timeoutMillis how long the write may wait for its turn before it fails with DEADLINE_EXPIRED
     */
    <T> Future<T> throttle(int bytes, long timeoutMillis, Supplier<Future<T>> work) {
        if (bytes <= Record.SMALL_BYTES) {
            return work.get();
        }
        QueuedWrite next = new QueuedWrite(bytes, Promise.promise());
        Future<T> done = next.turn().future().compose(entered -> runAdmitted(bytes, work));
        queue.add(next);
        drain();
        if (!next.turn().future().isComplete()) {
            Scheduler.Cancellable timer = scheduler.after(Math.max(0, timeoutMillis), () -> timeOut(next));
            next.turn().future().onComplete(ended -> timer.cancel());
        }
        return done;
    }

    private void timeOut(QueuedWrite expired) {
        queue.remove(expired);
        expired.turn()
                .fail(new KvorumException(
                        FailureCode.DEADLINE_EXPIRED,
                        "The request timed out while queued behind large writes and was not applied; try again"));
        drain();
    }

    /**
     * Starts the waiting writes that fit. Iterates instead of recursing, because thousands of writes may each finish at
     * once and start the next.
     */
    private void drain() {
        if (draining) {
            return;
        }
        draining = true;
        try {
            while (!queue.isEmpty()
                    && (inFlightBytes == 0 || inFlightBytes + queue.peek().bytes() <= MAX_IN_FLIGHT_BYTES)) {
                QueuedWrite next = queue.remove();
                inFlightBytes += next.bytes();
                next.turn().complete();
            }
        } finally {
            draining = false;
        }
    }

    private <T> Future<T> runAdmitted(int bytes, Supplier<Future<T>> work) {
        boolean[] released = new boolean[1];
        Runnable release = () -> {
            if (!released[0]) {
                released[0] = true;
                inFlightBytes -= bytes;
                drain();
            }
        };
        Scheduler.Cancellable holdTimer = scheduler.after(MAX_HOLD_MILLIS, release);
        return Future.<Void>succeededFuture().compose(now -> work.get()).onComplete(done -> {
            holdTimer.cancel();
            release.run();
        });
    }
}

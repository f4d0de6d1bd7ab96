package io.kvorum.replication;

import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The ports that all replication code of one node uses, with helpers for deadlines.
 *
 * @param replicas calls the replicas, including the local one
 * @param listener receives events
 */
public record ReplicationPorts(Replicas replicas, Clock clock, Scheduler scheduler, ReplicationListener listener) {
    /** The deadline that lies the given number of milliseconds from now. */
    public long nanosIn(long millis) {
        return clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** The milliseconds left until a deadline; 0 if it has passed. */
    public long millisUntil(long deadlineNanos) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clock.nanoTime()));
    }

    /** Whether a deadline has passed. */
    public boolean isOver(long deadlineNanos) {
        return deadlineNanos - clock.nanoTime() <= 0;
    }

    /**
     * Yields the future's result, or fails at the deadline if there is none by then. This is {@code Future.timeout} on
     * the {@link Scheduler}, so it also runs on virtual time. The work behind the future is not stopped.
     *
     * @param timeoutFailure called only on a timeout, so it can report which replicas had responded by then
     */
    public <T> Future<T> withDeadline(Future<T> future, long deadlineNanos, Supplier<Throwable> timeoutFailure) {
        Promise<T> bounded = Promise.promise();
        Scheduler.Cancellable timer =
                scheduler.after(millisUntil(deadlineNanos), () -> bounded.tryFail(timeoutFailure.get()));
        future.onComplete((result, failure) -> {
            timer.cancel();
            if (failure == null) {
                bounded.tryComplete(result);
            } else {
                bounded.tryFail(failure);
            }
        });
        return bounded.future();
    }
}

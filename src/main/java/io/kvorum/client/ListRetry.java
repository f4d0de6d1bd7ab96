package io.kvorum.client;

import io.kvorum.client.transport.ClientClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Retries a list while nodes respond that they are unavailable, because the first list takes several seconds on a node
 * with many keys.
 */
final class ListRetry {
    /** The timeout of a count, which takes a node several seconds for a million keys. */
    static final Duration COUNTING = Duration.ofMinutes(10);

    private static final long PAUSE_MILLIS = 200;

    private ListRetry() {}

    /**
     * Returns the first successful response, or the last failure. If the last attempt got no response, for example
     * because little time was left for it, the result is the refusal before it, which names the cause.
     *
     * @param patience the timeout for all attempts together
     * @param call sends one attempt, given the time that is left
     */
    static <T> Future<T> ask(Vertx vertx, Duration patience, Function<Duration, Future<T>> call) {
        return ask(vertx, ClientClock.nanoTime() + patience.toNanos(), patience, call, null);
    }

    /** {@code refusal} is the failure of the attempt before, or null for the first attempt. */
    private static <T> Future<T> ask(
            Vertx vertx, long deadlineNanos, Duration patience, Function<Duration, Future<T>> call, Throwable refusal) {
        return call.apply(patience).recover(failure -> {
            if (!(failure instanceof UnavailableException unavailable)) {
                return Future.failedFuture(failure);
            }
            if (unavailable.status() == 0) {
                return Future.failedFuture(refusal == null ? failure : refusal);
            }
            long left = deadlineNanos - ClientClock.nanoTime() - TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
            return left > TimeUnit.MILLISECONDS.toNanos(1)
                    ? vertx.timer(PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                            .compose(rested -> ask(vertx, deadlineNanos, Duration.ofNanos(left), call, failure))
                    : Future.failedFuture(failure);
        });
    }
}

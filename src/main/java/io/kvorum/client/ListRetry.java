package io.kvorum.client;

import io.kvorum.client.transport.HttpTransport;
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
     * Returns the first successful response, or the last failure.
     *
     * @param patience the timeout for all attempts together
     * @param call sends one attempt, given the time that is left
     */
    static <T> Future<T> ask(Vertx vertx, Duration patience, Function<Duration, Future<T>> call) {
        return ask(vertx, HttpTransport.nanoTime() + patience.toNanos(), patience, call);
    }

    private static <T> Future<T> ask(
            Vertx vertx, long deadlineNanos, Duration patience, Function<Duration, Future<T>> call) {
        return call.apply(patience).recover(failure -> {
            long left = deadlineNanos - HttpTransport.nanoTime() - TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
            boolean isRefusal = failure instanceof UnavailableException refused && refused.status() != 0;
            return isRefusal && left > TimeUnit.MILLISECONDS.toNanos(1)
                    ? vertx.timer(PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                            .compose(rested -> ask(vertx, deadlineNanos, Duration.ofNanos(left), call))
                    : Future.failedFuture(failure);
        });
    }
}

package io.kvorum.client;

import io.kvorum.client.transport.HttpTransport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Asks again while nodes answer that they cannot tell now: the first list takes a node of many keys some seconds. */
final class ListRetry {
    /** Patience with a count, which takes a node some seconds for a million keys. */
    static final Duration COUNTING = Duration.ofMinutes(10);

    private static final long PAUSE_MILLIS = 200;

    private ListRetry() {}

    /**
     * The first answer, or the last refusal.
     *
     * @param patience for all questions together
     * @param question is told how long it may take
     */
    static <T> Future<T> ask(Vertx vertx, Duration patience, Function<Duration, Future<T>> question) {
        return ask(vertx, HttpTransport.nanoTime() + patience.toNanos(), patience, question);
    }

    private static <T> Future<T> ask(
            Vertx vertx, long deadlineNanos, Duration patience, Function<Duration, Future<T>> question) {
        return question.apply(patience).recover(failure -> {
            long left = deadlineNanos - HttpTransport.nanoTime() - TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
            boolean isRefusal = failure instanceof UnavailableException refused && refused.status() != 0;
            return isRefusal && left > TimeUnit.MILLISECONDS.toNanos(1)
                    ? vertx.timer(PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                            .compose(rested -> ask(vertx, deadlineNanos, Duration.ofNanos(left), question))
                    : Future.failedFuture(failure);
        });
    }
}

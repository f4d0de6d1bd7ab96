package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Waits for Vert.x futures and asserts on their outcomes. The methods that wait must not be called on an event loop. */
public final class Futures {
    private static final long TIMEOUT_SECONDS = 60;

    private Futures() {}

    /** Waits for the future and returns its result. A failure is rethrown without being wrapped. */
    public static <T> T await(Future<T> future) {
        try {
            return future.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("The future did not complete within " + TIMEOUT_SECONDS + " s", e);
        }
    }

    /**
     * Starts the work on a Vert.x context, and waits for its result. This avoids a race: on the test's thread, a handler might be
     * attached to an HTTP response only after its body has been delivered.
     */
    public static <T> T awaitOnContext(Vertx vertx, Supplier<Future<T>> work) {
        Context context = vertx.getOrCreateContext();
        return await(Future.future(result -> context.runOnContext(
                now -> Future.succeededFuture().compose(begun -> work.get()).onComplete(result))));
    }

    /** Asserts, without waiting, that the future has succeeded, and returns its result. */
    public static <T> T assertSucceeded(Future<T> future) {
        return assertSucceeded(future, "the operation");
    }

    /** Like {@link #assertSucceeded(Future)}, with a description for the failure message. */
    public static <T> T assertSucceeded(Future<T> future, String description) {
        if (!future.succeeded()) {
            throw new AssertionError("[" + description + "] Expected success, but got " + future, future.cause());
        }
        return future.result();
    }

    /** Asserts, without waiting, that the future has failed, and returns the cause. */
    public static Throwable assertFailed(Future<?> future) {
        if (!future.failed()) {
            throw new AssertionError("Expected a failure, but got " + future);
        }
        return future.cause();
    }

    /** Waits for the future, asserts that it failed with the given type, and returns the failure. */
    public static <E extends Throwable> E awaitFailure(Future<?> future, Class<E> type) {
        Throwable failure = catchThrowable(() -> await(future));
        assertThat(failure)
                .as("failure of the future (its result: %s)", future.result())
                .isInstanceOf(type);
        return type.cast(failure);
    }
}

package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Waits for futures in tests, on a thread that is no event loop. */
public final class Futures {
    private static final long PATIENCE_SECONDS = 60;

    private Futures() {}

    /** The future's result; its failure is thrown as it is. */
    public static <T> T await(Future<T> future) {
        try {
            return future.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("Nothing happened in " + PATIENCE_SECONDS + " s", e);
        }
    }

    /**
     * Starts the work on a context, and awaits its result. From the test's thread, a handler may be attached to a response
     * after its body and end have passed.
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

    /** The future's failure, which must be of this type. */
    public static <E extends Throwable> E failure(Future<?> future, Class<E> type) {
        Throwable failure = catchThrowable(() -> await(future));
        assertThat(failure).as("failure of what came to %s", future.result()).isInstanceOf(type);
        return type.cast(failure);
    }
}

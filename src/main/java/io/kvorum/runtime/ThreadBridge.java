package io.kvorum.runtime;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The bridge from a client's event loops to the application's threads, shared by {@code KvConnection} and the
 * {@code io.kvorum.api} client that is built on it. Thread-safe.
 *
 * <p>Callbacks may block, and each pool is bounded. So every kind of callback has its own pool: a full pool must not
 * hold up another kind, for which its threads may be waiting. For the same reason, a blocking call needs no pool to
 * get its result.
 */
public final class ThreadBridge implements Shareable {
    private static final String NAME = "kvorum-thread-bridge";

    private final CallbackPool stages = new CallbackPool("kvorum-client-callback");
    private final CallbackPool listeners = new CallbackPool("kvorum-client-listener");
    private final CallbackPool notices = new CallbackPool("kvorum-client-notice");

    private ThreadBridge() {}

    /** Returns the bridge of a connection's private Vert.x, where it is kept so that it stays out of the public API. */
    public static ThreadBridge of(Vertx vertx) {
        return vertx.sharedData()
                .<String, ThreadBridge>getLocalMap(NAME)
                .computeIfAbsent(NAME, n -> new ThreadBridge());
    }

    /** Returns the executor that completes the stage of a call that the current thread is making. */
    public Executor stages() {
        return stages.forCaller();
    }

    /** Returns the executor for the listener of a watch that the current thread is starting. */
    public Executor listeners() {
        return listeners.forCaller();
    }

    /** Returns the executor for news that neither stages nor listeners may delay, such as the loss of a lock. */
    public Executor notices() {
        return notices.forCaller();
    }

    /**
     * Blocks until the answer arrives. An unchecked failure is rethrown, and any other is wrapped in a {@link CompletionException}.
     *
     * @param discard releases a result that arrives after an interrupt
     * @param interrupted creates the exception for an interrupted thread, which keeps its interrupt status
     */
    public static <T> T await(
            CompletableFuture<T> answer,
            Consumer<T> discard,
            Function<InterruptedException, RuntimeException> interrupted) {
        try {
            return answer.get();
        } catch (InterruptedException e) {
            CompletableFuture<?> unused = answer.thenAccept(discard);
            Thread.currentThread().interrupt();
            throw interrupted.apply(e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new CompletionException(e.getCause());
        }
    }

    /**
     * Completes the application's stage on the executor once the answer is there, so that dependent actions may block.
     *
     * @param convert turns the answer into the outcome of the stage, on the executor
     * @param discard releases a result whose stage the application has cancelled or completed itself
     */
    public static <A, T> void complete(
            CompletableFuture<T> stage,
            CompletableFuture<A> answer,
            Executor executor,
            Function<AsyncResult<A>, AsyncResult<T>> convert,
            Consumer<A> discard) {
        Future.fromCompletionStage(answer)
                .onComplete(answered -> executor.execute(() -> {
                    AsyncResult<T> outcome = convert.apply(answered);
                    if (outcome.failed()) {
                        stage.completeExceptionally(outcome.cause());
                    } else if (!stage.complete(outcome.result())) {
                        discard.accept(answered.result());
                    }
                }));
    }

    /** Lets the threads end as soon as they are idle. Callbacks still run. */
    public void close() {
        stages.close();
        listeners.close();
        notices.close();
    }
}

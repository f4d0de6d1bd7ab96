package io.kvorum.api;

import io.kvorum.client.KvConnection;
import io.kvorum.runtime.ThreadBridge;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link Call}s over the connection's {@link ThreadBridge}, converts their outcomes to the types of this package,
 * and reports them to the {@link CallListener}. Thread-safe.
 */
final class CallRunner {
    // Applications may have set a level for this logger's name.
    private static final Logger LOG = LoggerFactory.getLogger("io.kvorum.api.Caller");
    private static final String CLOSED = "The client is closed";

    private final KvConnection connection;
    private final CallListener listener;
    private final Executor executor;
    private final ThreadBridge bridge;
    private final Set<Runnable> atClose = ConcurrentHashMap.newKeySet();

    @SuppressWarnings("ThreadLocalUsage") // a listener of one client may well wait for another client
    private final ThreadLocal<Boolean> isAwaited = new ThreadLocal<>();

    /** While the client is closing, election listeners may still make calls. */
    private volatile boolean closing;

    private volatile boolean closed;

    /** @param executor runs the completion of each stage. It is called on a thread that may block */
    CallRunner(KvConnection connection, CallListener listener, Executor executor) {
        this.executor = executor;
        this.connection = connection;
        this.listener = listener;
        this.bridge = ThreadBridge.of(connection.vertx());
    }

    <A, T> T await(Call<A, T> call) {
        long startNanos = System.nanoTime();
        T result;
        try {
            result = call.result().apply(answer(call));
        } catch (RuntimeException failure) {
            tell(call, startNanos, failure);
            throw failure;
        }
        tell(call, startNanos, null);
        return result;
    }

    private <A> A answer(Call<A, ?> call) {
        if (Thread.currentThread().isInterrupted()) {
            throw ExceptionTranslator.interrupted(false, null);
        }
        CallingThread thread = new CallingThread();
        CompletableFuture<A> answer = begin(call, thread);
        thread.workUntil(answer);
        try {
            return ThreadBridge.await(answer, call.discard(), e -> ExceptionTranslator.interrupted(call.isWrite(), e));
        } catch (RuntimeException e) {
            Throwable failure = call.translate(e instanceof CompletionException ? e.getCause() : e);
            if (failure instanceof Error error) {
                throw error;
            }
            throw failure instanceof RuntimeException unchecked ? unchecked : e;
        } finally {
            thread.leave();
        }
    }

    <A, T> CompletionStage<T> stage(Call<A, T> call) {
        long startNanos = System.nanoTime();
        Executor completer = stageExecutor();
        CompletableFuture<T> stage = new CompletableFuture<>();
        CompletableFuture<A> answer = begin(call, ApplicationThread.of(completer, stage));
        ThreadBridge.complete(stage, answer, completer, answered -> report(call, startNanos, answered), call.discard());
        return stage;
    }

    /** Sends the release of the lock or candidacy with this name. */
    Release release(String operation, String name, Supplier<Future<Void>> request) {
        long startNanos = System.nanoTime();
        Call<Void, Void> call = Call.write(operation, request, done -> null);
        CompletableFuture<Void> answer = begin(call, new CallingThread());
        return new Release(name, answer, answered -> report(call, startNanos, answered), this::stageExecutor);
    }

    /** Converts an answer to the outcome that the application gets, and tells the listener of it. */
    private <A, T> AsyncResult<T> report(Call<A, T> call, long startNanos, AsyncResult<A> answered) {
        Future<T> outcome = answered.failed()
                ? Future.failedFuture(call.translate(answered.cause()))
                : Future.succeededFuture(answered.result()).map(call.result());
        tell(call, startNanos, outcome.cause());
        return outcome;
    }

    /**
     * Hands tasks to the application's executor from a pool thread. An event loop must not, because the executor may block or run them
     * inline.
     */
    private Executor stageExecutor() {
        Executor own = bridge.stages();
        return task -> own.execute(() -> {
            try {
                executor.execute(task);
            } catch (RuntimeException refused) {
                // The call has taken effect, so its caller must get the result.
                task.run();
            }
        });
    }

    private <A> CompletableFuture<A> begin(Call<A, ?> call, ApplicationThread thread) {
        return closed
                ? CompletableFuture.failedFuture(new IllegalStateException(CLOSED))
                : connection.begin(() -> call.request().apply(thread));
    }

    private void tell(Call<?, ?> call, long startNanos, Throwable failure) {
        try {
            listener.onCall(call.name(), Duration.ofNanos(System.nanoTime() - startNanos), failure);
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("The CallListener threw an exception after a {} call", call.name(), e);
        }
    }

    /** Runs application code on a thread that may block, and that no stage or watch listener can delay. */
    void callBack(Runnable task) {
        bridge.notices().execute(task);
    }

    /** Runs an election listener, and marks this thread because a resignation waits for the listener. */
    void runAwaited(Runnable listener) {
        isAwaited.set(true);
        try {
            listener.run();
        } finally {
            isAwaited.remove();
        }
    }

    /** Waits for the end of a candidacy, unless that end waits for this thread. A failure is only logged. */
    void awaitResignation(Release release) {
        if (isAwaited.get() == null) {
            release.await();
        } else {
            release.logFailure();
        }
    }

    /** Registers a task that runs when the client closes. */
    void atClose(Runnable task) {
        atClose.add(task);
        if (closing) {
            task.run();
        }
    }

    /** Unregisters a close task, and returns whether it was still registered. */
    boolean forget(Runnable task) {
        return atClose.remove(task);
    }

    boolean isClosing() {
        return closing;
    }

    void requireOpen() {
        if (closing) {
            throw new IllegalStateException(CLOSED);
        }
    }

    void close() {
        if (isAwaited.get() != null) {
            callBack(this::close);
            return;
        }
        closing = true;
        List.copyOf(atClose).forEach(Runnable::run);
        connection.close();
        closed = true;
    }
}

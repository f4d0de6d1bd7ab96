package io.kvorum.api;

import io.kvorum.client.KvConnection;
import io.kvorum.runtime.CallbackPool;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link Call}s, and keeps all code of the application away from the event loops. Thread-safe. */
final class Caller {
    private static final Logger LOG = LoggerFactory.getLogger(Caller.class);
    private static final String CLOSED = "The client is closed";

    private final KvConnection connection;
    private final CallListener listener;
    private final Executor executor;
    private final CallbackPool stages = new CallbackPool("kvorum-client-callback");

    /** Apart from the stages, so that a flood of calls cannot delay the news of a lost lock. */
    private final CallbackPool listeners = new CallbackPool("kvorum-client-listener");

    private final Set<Runnable> atClose = ConcurrentHashMap.newKeySet();

    @SuppressWarnings("ThreadLocalUsage") // a listener of one client may well wait for another client
    private final ThreadLocal<Boolean> isAwaited = new ThreadLocal<>();

    /** While it is closing, the listeners of candidates may still make calls. */
    private volatile boolean closing;

    private volatile boolean closed;

    /** @param executor is handed the completion of each stage, on a thread that may block */
    Caller(KvConnection connection, CallListener listener, Executor executor) {
        this.executor = executor;
        this.connection = connection;
        this.listener = listener;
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
            throw Failures.interrupted(false, null);
        }
        CallingThread thread = new CallingThread();
        CompletableFuture<A> answer = begin(call, thread);
        try {
            thread.workUntil(answer);
            return answer.join();
        } catch (InterruptedException e) {
            CompletableFuture<?> unused = answer.thenAccept(call.discard());
            Thread.currentThread().interrupt();
            throw Failures.interrupted(call.isWrite(), e);
        } catch (CompletionException e) {
            Throwable failure = Failures.of(e.getCause(), call.isWrite());
            if (failure instanceof Error error) {
                throw error;
            }
            throw failure instanceof RuntimeException unchecked ? unchecked : e;
        }
    }

    <A, T> CompletionStage<T> stage(Call<A, T> call) {
        return stage(call, stageExecutor());
    }

    private <A, T> CompletionStage<T> stage(Call<A, T> call, Executor completer) {
        long startNanos = System.nanoTime();
        CompletableFuture<T> stage = new CompletableFuture<>();
        CompletableFuture<A> answer = begin(call, ApplicationThread.of(completer, stage));
        CompletableFuture<?> unused = answer.whenComplete((answered, failure) -> completer.execute(() -> {
            Throwable thrown = failure == null ? null : Failures.of(failure, call.isWrite());
            T result = null;
            try {
                result = thrown == null ? call.result().apply(answered) : null;
            } catch (RuntimeException | Error e) {
                thrown = e;
            }
            tell(call, startNanos, thrown);
            if (thrown != null) {
                stage.completeExceptionally(thrown);
            } else if (!stage.complete(result)) {
                call.discard().accept(answered);
            }
        }));
        return stage;
    }

    /** A stage that no stage or listener of the application can hold up. The application gets it only by {@link #handOver}. */
    CompletionStage<Void> release(String operation, Supplier<Future<Void>> request) {
        return stage(Call.<Void, Void>write(operation, request, done -> null), connection.callbacks());
    }

    /** The outcome of a {@link #release} as a stage like all others. */
    CompletionStage<Void> handOver(CompletableFuture<Void> release) {
        return release.isDone() ? release.copy() : release.whenCompleteAsync((done, failure) -> {}, stageExecutor());
    }

    /** No event loop calls the application's executor, because that may block or run the task on the spot. */
    private Executor stageExecutor() {
        Executor own = stages.forCaller();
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

    /** Runs code of the application on a thread that may block. */
    void callBack(Runnable task) {
        listeners.forCaller().execute(task);
    }

    /** Runs a listener of an election. The client underneath waits for it before it lets a candidate go. */
    void runAwaited(Runnable listener) {
        isAwaited.set(true);
        try {
            listener.run();
        } finally {
            isAwaited.remove();
        }
    }

    /** Waits for the end of a candidacy, unless that end waits for this thread. A failure is only logged. */
    void awaitResignation(String name, CompletionStage<Void> release) {
        if (isAwaited.get() == null) {
            awaitRelease(name, release);
        } else {
            logFailedRelease(name, release);
        }
    }

    /** Waits for the end of a lock. A failure is only logged. */
    void awaitRelease(String name, CompletionStage<Void> release) {
        CountDownLatch over = new CountDownLatch(1);
        logFailedRelease(name, release).thenRun(over::countDown);
        try {
            over.await();
        } catch (InterruptedException e) {
            // The release goes on, and closing the client waits for it.
            Thread.currentThread().interrupt();
        }
    }

    /** The result always succeeds. */
    static CompletionStage<Void> logFailedRelease(String name, CompletionStage<Void> release) {
        return release.exceptionally(failure -> {
            String why = (failure instanceof CompletionException ? failure.getCause() : failure).getMessage();
            LOG.warn(
                    "Failed to release the lock {}, so it may remain held until its lease expires. Cause: {}",
                    Json.encode(name),
                    why);
            return null;
        });
    }

    /** The task runs when the client is closed, unless it is forgotten before. */
    void atClose(Runnable task) {
        atClose.add(task);
        if (closing) {
            task.run();
        }
    }

    /** Returns whether the task was still known. */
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
        stages.close();
        listeners.close();
    }
}

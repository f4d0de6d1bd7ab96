package io.kvorum.client;

import io.kvorum.client.protocol.Failure;
import io.kvorum.client.watch.Watches;
import io.kvorum.failure.FailureCode;
import io.kvorum.runtime.CallbackPool;
import io.kvorum.runtime.VertxShutdown;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.shareddata.Lock;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The private Vert.x instance of a {@link KvConnection}, and the bridge from its futures to the application's threads.
 * Thread-safe.
 */
final class OwnVertx {
    private static final int MAX_EVENT_LOOPS = 4;

    private final Vertx vertx;
    private final CallbackPool stages = new CallbackPool("kvorum-client-callback");

    /** Listeners have their own pool, so that a flood of calls cannot make a mirror fall behind. */
    private final CallbackPool listeners = new CallbackPool("kvorum-client-listener");

    /**
     * The requests in flight, which {@link #close} has to fail because a closed Vert.x fires no timeouts. They are
     * keyed by number, because an identity hash costs a call into the JVM.
     */
    private final Map<Long, CompletableFuture<?>> inFlight = new ConcurrentHashMap<>();

    private final AtomicLong begun = new AtomicLong();

    private final Set<Supplier<Future<Void>>> beforeClose = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * Starts Vert.x.
     *
     * @param batching whether all key operations run on one event loop, in which case further loops would only forward
     *     results
     */
    OwnVertx(boolean batching) {
        int loops =
                batching ? 1 : Math.min(MAX_EVENT_LOOPS, Runtime.getRuntime().availableProcessors());
        vertx = Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(loops)
                .setUseDaemonThread(true)
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false)));
    }

    Vertx vertx() {
        return vertx;
    }

    <T> T await(Supplier<Future<T>> request) {
        refuseEventLoop();
        CompletableFuture<T> answer = begin(request);
        try {
            return answer.get();
        } catch (InterruptedException e) {
            CompletableFuture<?> unused = answer.thenAccept(OwnVertx::discard);
            Thread.currentThread().interrupt();
            throw abandoned("The thread was interrupted");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new CompletionException(e.getCause());
        }
    }

    /** Sends a request. The stage completes outside the event loops, so that dependent actions may block. */
    <T> CompletionStage<T> stage(Supplier<Future<T>> request) {
        CompletableFuture<T> stage = new CompletableFuture<>();
        CompletableFuture<?> unused = begin(request)
                .whenCompleteAsync(
                        (result, failure) -> {
                            if (failure != null) {
                                stage.completeExceptionally(failure);
                            } else if (!stage.complete(result)) {
                                discard(result);
                            }
                        },
                        stages());
        return stage;
    }

    /**
     * Releases a result whose caller has stopped waiting. Otherwise a lock would be renewed forever, and a watch would
     * never be closed.
     */
    private static void discard(Object result) {
        if (result instanceof Lock lock) {
            lock.release();
        } else if (result instanceof Watch watch) {
            watch.close();
        } else if (result instanceof KvMirror mirror) {
            mirror.close();
        }
    }

    /** Returns the executor that completes the stage of a call that the current thread is making. */
    Executor stages() {
        return stages.forCaller();
    }

    /** Where the listener of a watch runs that this thread is starting. */
    Executor listeners() {
        return listeners.forCaller();
    }

    <T> CompletableFuture<T> begin(Supplier<Future<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Long number = begun.getAndIncrement();
        // In this order, either close() sees the request or the request sees that the connection is closed.
        inFlight.put(number, answer);
        Future.succeededFuture()
                .compose(now -> closed.get()
                        ? Future.<T>failedFuture(new IllegalStateException(
                                "The connection is closed; open a new one with KvClient.connect"))
                        : request.get())
                .onComplete((result, failure) -> {
                    if (failure == null) {
                        answer.complete(result);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                    inFlight.remove(number);
                });
        return answer;
    }

    /**
     * Gives the requests in flight up to {@code patience} to finish, and then stops Vert.x. Watches would never finish,
     * so they are closed first.
     */
    void close(Duration patience, Watches watches) {
        refuseEventLoop();
        awaitAll(Set.copyOf(beforeClose).stream().filter(beforeClose::remove).map(this::begin), patience);
        if (closed.getAndSet(true)) {
            return;
        }
        watches.close();
        awaitAll(inFlight.values().stream(), patience);
        inFlight.values().forEach(answer -> answer.completeExceptionally(abandoned("The connection was closed")));
        VertxShutdown.close(vertx);
        stages.close();
        listeners.close();
    }

    private static void awaitAll(Stream<CompletableFuture<?>> answers, Duration patience) {
        CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .exceptionally(toldToItsCaller -> null)
                .completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    Runnable beforeClose(Supplier<Future<Void>> work) {
        beforeClose.add(work);
        return () -> beforeClose.remove(work);
    }

    private static void refuseEventLoop() {
        if (Context.isOnEventLoopThread()) {
            throw new IllegalStateException(
                    "Blocking calls are not allowed on an event loop; use async(), or call from another thread");
        }
    }

    private static UnknownOutcomeException abandoned(String why) {
        return new UnknownOutcomeException(Failure.of(
                FailureCode.OUTCOME_UNKNOWN,
                why + " before the response arrived. If the request was a write, it may or may not have been applied"));
    }
}

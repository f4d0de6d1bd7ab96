package io.kvorum.client;

import io.kvorum.client.protocol.Failure;
import io.kvorum.client.transport.HttpTransport;
import io.kvorum.failure.FailureCode;
import io.kvorum.runtime.ThreadBridge;
import io.kvorum.runtime.Unlockable;
import io.kvorum.runtime.VertxShutdown;
import io.kvorum.version.Value;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.shareddata.Lock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A blocking client for applications that do not use Vert.x, created by {@link KvClient#connect}. {@link #async()}
 * offers the same operations with a {@code CompletionStage}. This class is thread-safe, so an application needs only
 * one instance.
 *
 * <p>Methods throw the {@link KvClientException} that the corresponding {@link KvClient} future would fail with. An
 * interrupted thread gets an {@link UnknownOutcomeException} and keeps its interrupt status. Calls made after
 * {@link #close()} or on an event loop throw {@link IllegalStateException}.
 *
 * <p>A connection does not keep the JVM alive. Its {@code watch} and {@code mirror} return once synchronized, by
 * default within the client's timeout.
 */
public final class KvConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KvConnection.class);

    private static final int MAX_EVENT_LOOPS = 4;

    private final Duration timeout;
    private final Vertx vertx;
    private final ThreadBridge bridge;
    private final HttpKvClient client;

    /**
     * The requests in flight, which {@link #close} has to fail because a closed Vert.x fires no timeouts. They are
     * keyed by number, because an identity hash costs a call into the JVM.
     */
    private final Map<Long, CompletableFuture<?>> inFlight = new ConcurrentHashMap<>();

    private final AtomicLong begun = new AtomicLong();

    private final Set<Supplier<Future<Void>>> beforeClose = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean closed = new AtomicBoolean();

    KvConnection(KvClientOptions options) {
        this.timeout = options.timeout();
        int processors = Runtime.getRuntime().availableProcessors();
        this.vertx = Vertx.vertx(new VertxOptions()
                // With batching, all key operations run on one event loop, so further loops would only forward results.
                .setEventLoopPoolSize(options.batching() ? 1 : Math.min(MAX_EVENT_LOOPS, processors))
                .setUseDaemonThread(true)
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false)));
        this.bridge = ThreadBridge.of(vertx);
        try {
            this.client = new HttpKvClient(new HttpTransport(vertx, options));
        } catch (IllegalArgumentException unusableFile) {
            vertx.close();
            throw unusableFile;
        }
    }

    /** See {@link KvClient#get(String)}. */
    public GetResult get(String key) {
        return call(() -> client.get(key));
    }

    /** See {@link KvClient#get(String, GetOptions)}. */
    public GetResult get(String key, GetOptions options) {
        return call(() -> client.get(key, options));
    }

    /** See {@link KvClient#put(String, String)}. */
    public PutResult put(String key, String text) {
        return call(() -> client.put(key, text));
    }

    /** See {@link KvClient#put(String, Value, PutOptions)}. */
    public PutResult put(String key, Value value, PutOptions options) {
        return call(() -> client.put(key, value, options));
    }

    /** See {@link KvClient#putIfAbsent(String, String)}. */
    public PutResult putIfAbsent(String key, String text) {
        return call(() -> client.putIfAbsent(key, text));
    }

    /** See {@link KvClient#putIfAbsent(String, Value)}. */
    public PutResult putIfAbsent(String key, Value value) {
        return call(() -> client.putIfAbsent(key, value));
    }

    /** See {@link KvClient#replace(String, String, String)}. */
    public PutResult replace(String key, String etag, String text) {
        return call(() -> client.replace(key, etag, text));
    }

    /** See {@link KvClient#replace(String, String, Value)}. */
    public PutResult replace(String key, String etag, Value value) {
        return call(() -> client.replace(key, etag, value));
    }

    /** See {@link KvClient#remove(String, String)}. */
    public DeleteResult remove(String key, String etag) {
        return call(() -> client.remove(key, etag));
    }

    /** See {@link KvClient#update(String, UnaryOperator)}. */
    public Value update(String key, UnaryOperator<Value> change) {
        return call(() -> client.update(key, change));
    }

    /** See {@link KvClient#update(String, UnaryOperator, PutOptions)}. */
    public Value update(String key, UnaryOperator<Value> change, PutOptions options) {
        return call(() -> client.update(key, change, options));
    }

    /** See {@link KvClient#expire(String, Duration)}. */
    public PutResult expire(String key, Duration ttl) {
        return call(() -> client.expire(key, ttl));
    }

    /** See {@link KvClient#expire(String, PutOptions)}. */
    public PutResult expire(String key, PutOptions options) {
        return call(() -> client.expire(key, options));
    }

    /** See {@link KvClient#delete(String)}. */
    public DeleteResult delete(String key) {
        return call(() -> client.delete(key));
    }

    /** See {@link KvClient#delete(String, DeleteOptions)}. */
    public DeleteResult delete(String key, DeleteOptions options) {
        return call(() -> client.delete(key, options));
    }

    /** See {@link KvClient#add(String, long)}. */
    public AddResult add(String key, long amount) {
        return call(() -> client.add(key, amount));
    }

    /** See {@link KvClient#add(String, long, AddOptions)}. */
    public AddResult add(String key, long amount, AddOptions options) {
        return call(() -> client.add(key, amount, options));
    }

    /** See {@link KvClient#rateLimit(String, long, Duration)}. */
    public RateLimitResult rateLimit(String key, long rate, Duration per) {
        return call(() -> client.rateLimit(key, rate, per));
    }

    /** See {@link KvClient#rateLimit(String, long, Duration, KvRateLimitOptions)}. */
    public RateLimitResult rateLimit(String key, long rate, Duration per, KvRateLimitOptions options) {
        return call(() -> client.rateLimit(key, rate, per, options));
    }

    /** See {@link KvClient#take(String)}. */
    public GetResult take(String key) {
        return call(() -> client.take(key));
    }

    /** See {@link KvClient#take(String, DeleteOptions)}. */
    public GetResult take(String key, DeleteOptions options) {
        return call(() -> client.take(key, options));
    }

    /** See {@link KvClient#batch(List)}. */
    public List<BatchOutcome> batch(List<BatchRequest> requests) {
        return call(() -> client.batch(requests));
    }

    /** See {@link KvClient#list(ListOptions)}. */
    public KeyPage list(ListOptions options) {
        return call(() -> client.list(options));
    }

    /** See {@link KvClient#count(String)}. */
    public long count(String prefix) {
        return call(() -> client.count(prefix));
    }

    /**
     * Calls the listener for each event of a {@link KvClient#watch(WatchOptions) watch}. Returns once the listener has
     * received the first {@code SYNCED}, so it is notified of all later changes. Fails if no node serves the watch
     * within the timeout.
     */
    public Watch watch(WatchOptions options, Consumer<WatchEvent> listener) {
        return call(() -> startWatch(options, listener));
    }

    /** Mirrors the keys with the given prefix, including their values; see {@link #mirror(WatchOptions)}. */
    public KvMirror mirror(String prefix) {
        return mirror(WatchOptions.ofPrefix(prefix).values(true));
    }

    /**
     * See {@link KvClient#mirror(WatchOptions)}. Returns once the mirror is fully loaded. Fails if no node serves its
     * watch within the timeout.
     */
    public KvMirror mirror(WatchOptions options) {
        return call(() -> startMirror(options));
    }

    /** See {@link KvClient#optionalMirror}. Returns once the mirror is ready. */
    public KvMirror optionalMirror(WatchOptions options) {
        return call(() -> startOptionalMirror(options));
    }

    /** Returns a non-blocking view of this connection. */
    public AsyncKvConnection async() {
        return new AsyncKvConnection(this);
    }

    /** Returns the underlying client, for code that needs a {@code KvClient}. It is closed with this connection. */
    public KvClient client() {
        return client;
    }

    /** Returns the Vert.x instance of {@link #client()}. It is closed with this connection. */
    public Vertx vertx() {
        return vertx;
    }

    /**
     * Waits for a future from {@link #client()}, or from code built on it, in the same way as the other blocking
     * methods.
     */
    public <T> T await(Future<T> future) {
        return call(() -> future);
    }

    /**
     * Sends a request unless the connection is closed, and makes {@link #close()} wait for it. This method is intended
     * for libraries built on this class. The result completes on an event loop, so run blocking work on
     * {@link #callbacks()}.
     */
    public <T> CompletableFuture<T> begin(Supplier<Future<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Long number = begun.getAndIncrement();
        // In this order, either close() sees the request or the request sees that the connection is closed.
        inFlight.put(number, answer);
        Future.succeededFuture()
                .compose(now -> closed.get()
                        ? Future.<T>failedFuture(new IllegalStateException(
                                "The connection is closed; open a new one with KvClient.connect"))
                        : request.get())
                .compose(this::refuseLockIfClosed)
                .onComplete(answer::complete, answer::completeExceptionally)
                .onComplete(ended -> inFlight.remove(number));
        return answer;
    }

    /**
     * Returns the executor on which the stages of {@link #async()} complete. Its tasks may block, and it stops when the
     * connection is closed.
     */
    public Executor callbacks() {
        return bridge.stages();
    }

    /**
     * Registers cleanup work for code built on {@link #client()}. {@link #close()} starts the work while requests can
     * still be sent, and waits for it for up to the client's timeout.
     *
     * @return an action that unregisters the work
     */
    public Runnable beforeClose(Supplier<Future<Void>> work) {
        beforeClose.add(work);
        return () -> beforeClose.remove(work);
    }

    /**
     * Closes all watches and connections, and stops all threads. Requests in flight are given the client's timeout to
     * finish, and then fail with {@link UnknownOutcomeException}. Closing again has no effect.
     */
    @Override
    public void close() {
        refuseEventLoop();
        awaitAll(Set.copyOf(beforeClose).stream().filter(beforeClose::remove).map(this::begin));
        if (closed.getAndSet(true)) {
            return;
        }
        // Watches would never finish, so they are closed first.
        client.watches.close();
        awaitAll(inFlight.values().stream());
        inFlight.values().forEach(answer -> answer.completeExceptionally(abandoned("The connection was closed")));
        VertxShutdown.close(vertx);
        bridge.close();
    }

    private void awaitAll(Stream<CompletableFuture<?>> answers) {
        CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .exceptionally(toldToItsCaller -> null)
                .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    Future<Watch> startWatch(WatchOptions options, Consumer<WatchEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        return withListeners(client.watch(limited(options))).start(listener, toldByTheWatch -> {});
    }

    Future<KvMirror> startMirror(WatchOptions options) {
        return mirrorOf(client.watchOfMirror(limited(options))).ready();
    }

    Future<KvMirror> startOptionalMirror(WatchOptions options) {
        return mirrorOf(client.watchOfOptionalMirror(options))
                .limitWait(vertx, options, timeout)
                .ready();
    }

    private KvMirror mirrorOf(WatchStream stream) {
        Watch watch = withListeners(stream);
        KvMirror mirror = new KvMirror(watch::close);
        Future<Watch> unused = watch.start(mirror::apply, mirror::end);
        return mirror;
    }

    /** Applies the client's timeout by default, because a blocked caller must not wait forever for a cluster that is down. */
    private WatchOptions limited(WatchOptions options) {
        return options.timeout() == null ? options.timeout(timeout) : options;
    }

    private Watch withListeners(WatchStream stream) {
        return new Watch(stream, bridge.listeners());
    }

    private <T> T call(Supplier<Future<T>> request) {
        refuseEventLoop();
        return ThreadBridge.await(begin(request), this::discard, e -> abandoned("The thread was interrupted"));
    }

    <T> CompletionStage<T> stage(Supplier<Future<T>> request) {
        CompletableFuture<T> stage = new CompletableFuture<>();
        ThreadBridge.complete(stage, begin(request), bridge.stages(), same -> same, this::discard);
        return stage;
    }

    /**
     * Releases a result whose caller has stopped waiting. Otherwise a lock would be renewed forever, and a watch would
     * never be closed.
     */
    private void discard(Object result) {
        if (result instanceof Unlockable lock) {
            Future<Void> release = releaseUnused(lock);
            // Closing the connection waits for a request in flight.
            CompletableFuture<Void> unused = begin(() -> release);
        } else if (result instanceof Lock lock) {
            lock.release();
        } else if (result instanceof Watch watch) {
            watch.close();
        } else if (result instanceof KvMirror mirror) {
            mirror.close();
        }
    }

    /** A lock that arrives during {@link #close} could be neither renewed nor released later, so no caller may get it. */
    private <T> Future<T> refuseLockIfClosed(T result) {
        if (closed.get() && result instanceof Unlockable lock) {
            return releaseUnused(lock)
                    .transform(released -> Future.failedFuture(
                            new IllegalStateException("The client was closed while it waited for the lock")));
        }
        return Future.succeededFuture(result);
    }

    /** No job has run under this lock, so its minimum hold time must not keep others out. */
    private static Future<Void> releaseUnused(Unlockable lock) {
        return lock.unlockNow()
                .onFailure(failure -> LOG.warn(
                        "Failed to release an unused lock, so it may remain held until it expires. Cause: {}",
                        failure.getMessage()));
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

package io.kvorum.client;

import io.kvorum.client.transport.HttpTransport;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A blocking client for applications that do not use Vert.x, created by {@link KvClient#connect}. {@link #async()}
 * offers the same operations with a {@code CompletionStage}. This class is thread-safe, so an application needs only
 * one instance.
 *
 * <p>Methods throw the {@link KvClientException} that the corresponding {@link KvClient} future would fail with. An
 * interrupted thread gets an {@link UnknownOutcomeException} and keeps its interrupt status. Calls made after
 * {@link #close()} or on an event loop throw {@link IllegalStateException}.
 */
public final class KvConnection implements AutoCloseable {
    private final Duration timeout;
    private final OwnVertx own;
    private final HttpKvClient client;
    private final Listeners listeners;

    KvConnection(KvClientOptions options) {
        this.timeout = options.timeout();
        this.own = new OwnVertx(options.batching());
        try {
            this.client = new HttpKvClient(new HttpTransport(own.vertx(), options));
        } catch (IllegalArgumentException unusableFile) {
            own.vertx().close();
            throw unusableFile;
        }
        this.listeners = new Listeners(client, own::listeners, timeout);
    }

    /** See {@link KvClient#get(String)}. */
    public GetResult get(String key) {
        return own.await(() -> client.get(key));
    }

    /** See {@link KvClient#get(String, GetOptions)}. */
    public GetResult get(String key, GetOptions options) {
        return own.await(() -> client.get(key, options));
    }

    /** See {@link KvClient#put(String, String)}. */
    public PutResult put(String key, String text) {
        return own.await(() -> client.put(key, text));
    }

    /** See {@link KvClient#put(String, Value, PutOptions)}. */
    public PutResult put(String key, Value value, PutOptions options) {
        return own.await(() -> client.put(key, value, options));
    }

    /** See {@link KvClient#putIfAbsent(String, String)}. */
    public PutResult putIfAbsent(String key, String text) {
        return own.await(() -> client.putIfAbsent(key, text));
    }

    /** See {@link KvClient#putIfAbsent(String, Value)}. */
    public PutResult putIfAbsent(String key, Value value) {
        return own.await(() -> client.putIfAbsent(key, value));
    }

    /** See {@link KvClient#replace(String, String, String)}. */
    public PutResult replace(String key, String etag, String text) {
        return own.await(() -> client.replace(key, etag, text));
    }

    /** See {@link KvClient#replace(String, String, Value)}. */
    public PutResult replace(String key, String etag, Value value) {
        return own.await(() -> client.replace(key, etag, value));
    }

    /** See {@link KvClient#remove(String, String)}. */
    public DeleteResult remove(String key, String etag) {
        return own.await(() -> client.remove(key, etag));
    }

    /** See {@link KvClient#update(String, UnaryOperator)}. */
    public Value update(String key, UnaryOperator<Value> change) {
        return own.await(() -> client.update(key, change));
    }

    /** See {@link KvClient#update(String, UnaryOperator, PutOptions)}. */
    public Value update(String key, UnaryOperator<Value> change, PutOptions options) {
        return own.await(() -> client.update(key, change, options));
    }

    /** See {@link KvClient#expire(String, Duration)}. */
    public PutResult expire(String key, Duration ttl) {
        return own.await(() -> client.expire(key, ttl));
    }

    /** See {@link KvClient#expire(String, PutOptions)}. */
    public PutResult expire(String key, PutOptions options) {
        return own.await(() -> client.expire(key, options));
    }

    /** See {@link KvClient#delete(String)}. */
    public DeleteResult delete(String key) {
        return own.await(() -> client.delete(key));
    }

    /** See {@link KvClient#delete(String, DeleteOptions)}. */
    public DeleteResult delete(String key, DeleteOptions options) {
        return own.await(() -> client.delete(key, options));
    }

    /** See {@link KvClient#add(String, long)}. */
    public AddResult add(String key, long amount) {
        return own.await(() -> client.add(key, amount));
    }

    /** See {@link KvClient#add(String, long, AddOptions)}. */
    public AddResult add(String key, long amount, AddOptions options) {
        return own.await(() -> client.add(key, amount, options));
    }

    /** See {@link KvClient#take(String)}. */
    public GetResult take(String key) {
        return own.await(() -> client.take(key));
    }

    /** See {@link KvClient#take(String, DeleteOptions)}. */
    public GetResult take(String key, DeleteOptions options) {
        return own.await(() -> client.take(key, options));
    }

    /** See {@link KvClient#batch(List)}. */
    public List<BatchOutcome> batch(List<BatchRequest> requests) {
        return own.await(() -> client.batch(requests));
    }

    /** See {@link KvClient#list(ListOptions)}. */
    public KeyPage list(ListOptions options) {
        return own.await(() -> client.list(options));
    }

    /** See {@link KvClient#count(String)}. */
    public long count(String prefix) {
        return own.await(() -> client.count(prefix));
    }

    /**
     * Calls the listener for each event of a {@link KvClient#watch(WatchOptions) watch}. Returns once the listener has
     * received the first {@code SYNCED}, so it is notified of all later changes. Fails if no node serves the watch
     * within the timeout.
     */
    public Watch watch(WatchOptions options, Consumer<WatchEvent> listener) {
        return own.await(() -> listeners.watch(options, listener));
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
        return own.await(() -> listeners.mirror(options));
    }

    /** Returns a non-blocking view of this connection. */
    public AsyncKvConnection async() {
        return new AsyncKvConnection(own, client, listeners);
    }

    /** Returns the underlying client, for code that needs a {@code KvClient}. It is closed with this connection. */
    public KvClient client() {
        return client;
    }

    /** Returns the Vert.x instance of {@link #client()}. It is closed with this connection. */
    public Vertx vertx() {
        return own.vertx();
    }

    /**
     * Waits for a future from {@link #client()}, or from code built on it, in the same way as the other blocking
     * methods.
     */
    public <T> T await(Future<T> future) {
        return own.await(() -> future);
    }

    /**
     * Sends a request unless the connection is closed, and makes {@link #close()} wait for it. This method is intended
     * for libraries built on this class. The result completes on an event loop, so run blocking work on
     * {@link #callbacks()}.
     */
    public <T> CompletableFuture<T> begin(Supplier<Future<T>> request) {
        return own.begin(request);
    }

    /**
     * Returns the executor on which the stages of {@link #async()} complete. Its tasks may block, and it stops when the
     * connection is closed.
     */
    public Executor callbacks() {
        return own.stages();
    }

    /**
     * Registers cleanup work for code built on {@link #client()}. {@link #close()} starts the work while requests can
     * still be sent, and waits for it for up to the client's timeout.
     *
     * @return an action that unregisters the work
     */
    public Runnable beforeClose(Supplier<Future<Void>> work) {
        return own.beforeClose(work);
    }

    /**
     * Closes all watches and connections, and stops all threads. Requests in flight are given the client's timeout to
     * finish, and then fail with {@link UnknownOutcomeException}. Closing again has no effect.
     */
    @Override
    public void close() {
        own.close(timeout, client.watches);
    }
}

package io.kvorum.client;

import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The asynchronous view of a {@link KvConnection}. Each method returns a {@link CompletionStage} that fails with the
 * exception that the blocking method would throw. Stages complete outside the event loops, so dependent actions may
 * block. This class is thread-safe.
 */
public final class AsyncKvConnection {
    private final KvConnection connection;
    private final KvClient client;

    AsyncKvConnection(KvConnection connection) {
        this.connection = connection;
        this.client = connection.client();
    }

    /** See {@link KvClient#get(String)}. */
    public CompletionStage<GetResult> get(String key) {
        return connection.stage(() -> client.get(key));
    }

    /** See {@link KvClient#get(String, GetOptions)}. */
    public CompletionStage<GetResult> get(String key, GetOptions options) {
        return connection.stage(() -> client.get(key, options));
    }

    /** See {@link KvClient#put(String, String)}. */
    public CompletionStage<PutResult> put(String key, String text) {
        return connection.stage(() -> client.put(key, text));
    }

    /** See {@link KvClient#put(String, Value, PutOptions)}. */
    public CompletionStage<PutResult> put(String key, Value value, PutOptions options) {
        return connection.stage(() -> client.put(key, value, options));
    }

    /** See {@link KvClient#putIfAbsent(String, String)}. */
    public CompletionStage<PutResult> putIfAbsent(String key, String text) {
        return connection.stage(() -> client.putIfAbsent(key, text));
    }

    /** See {@link KvClient#putIfAbsent(String, Value)}. */
    public CompletionStage<PutResult> putIfAbsent(String key, Value value) {
        return connection.stage(() -> client.putIfAbsent(key, value));
    }

    /** See {@link KvClient#replace(String, String, String)}. */
    public CompletionStage<PutResult> replace(String key, String etag, String text) {
        return connection.stage(() -> client.replace(key, etag, text));
    }

    /** See {@link KvClient#replace(String, String, Value)}. */
    public CompletionStage<PutResult> replace(String key, String etag, Value value) {
        return connection.stage(() -> client.replace(key, etag, value));
    }

    /** See {@link KvClient#remove(String, String)}. */
    public CompletionStage<DeleteResult> remove(String key, String etag) {
        return connection.stage(() -> client.remove(key, etag));
    }

    /** See {@link KvClient#update(String, UnaryOperator)}. */
    public CompletionStage<Value> update(String key, UnaryOperator<Value> change) {
        return connection.stage(() -> client.update(key, change));
    }

    /** See {@link KvClient#update(String, UnaryOperator, PutOptions)}. */
    public CompletionStage<Value> update(String key, UnaryOperator<Value> change, PutOptions options) {
        return connection.stage(() -> client.update(key, change, options));
    }

    /** See {@link KvClient#expire(String, Duration)}. */
    public CompletionStage<PutResult> expire(String key, Duration ttl) {
        return connection.stage(() -> client.expire(key, ttl));
    }

    /** See {@link KvClient#expire(String, PutOptions)}. */
    public CompletionStage<PutResult> expire(String key, PutOptions options) {
        return connection.stage(() -> client.expire(key, options));
    }

    /** See {@link KvClient#delete(String)}. */
    public CompletionStage<DeleteResult> delete(String key) {
        return connection.stage(() -> client.delete(key));
    }

    /** See {@link KvClient#delete(String, DeleteOptions)}. */
    public CompletionStage<DeleteResult> delete(String key, DeleteOptions options) {
        return connection.stage(() -> client.delete(key, options));
    }

    /** See {@link KvClient#add(String, long)}. */
    public CompletionStage<AddResult> add(String key, long amount) {
        return connection.stage(() -> client.add(key, amount));
    }

    /** See {@link KvClient#add(String, long, AddOptions)}. */
    public CompletionStage<AddResult> add(String key, long amount, AddOptions options) {
        return connection.stage(() -> client.add(key, amount, options));
    }

    /** See {@link KvClient#rateLimit(String, long, Duration)}. */
    public CompletionStage<RateLimitResult> rateLimit(String key, long rate, Duration per) {
        return connection.stage(() -> client.rateLimit(key, rate, per));
    }

    /** See {@link KvClient#rateLimit(String, long, Duration, KvRateLimitOptions)}. */
    public CompletionStage<RateLimitResult> rateLimit(String key, long rate, Duration per, KvRateLimitOptions options) {
        return connection.stage(() -> client.rateLimit(key, rate, per, options));
    }

    /** See {@link KvClient#take(String)}. */
    public CompletionStage<GetResult> take(String key) {
        return connection.stage(() -> client.take(key));
    }

    /** See {@link KvClient#take(String, DeleteOptions)}. */
    public CompletionStage<GetResult> take(String key, DeleteOptions options) {
        return connection.stage(() -> client.take(key, options));
    }

    /** See {@link KvClient#batch(List)}. */
    public CompletionStage<List<BatchOutcome>> batch(List<BatchRequest> requests) {
        return connection.stage(() -> client.batch(requests));
    }

    /** See {@link KvClient#list(ListOptions)}. */
    public CompletionStage<KeyPage> list(ListOptions options) {
        return connection.stage(() -> client.list(options));
    }

    /** See {@link KvClient#count(String)}. */
    public CompletionStage<Long> count(String prefix) {
        return connection.stage(() -> client.count(prefix));
    }

    /** See {@link KvConnection#watch}. */
    public CompletionStage<Watch> watch(WatchOptions options, Consumer<WatchEvent> listener) {
        return connection.stage(() -> connection.startWatch(options, listener));
    }

    /** See {@link KvConnection#mirror(String)}. */
    public CompletionStage<KvMirror> mirror(String prefix) {
        return mirror(WatchOptions.ofPrefix(prefix).values(true));
    }

    /** See {@link KvConnection#mirror(WatchOptions)}. */
    public CompletionStage<KvMirror> mirror(WatchOptions options) {
        return connection.stage(() -> connection.startMirror(options));
    }

    /** See {@link KvConnection#optionalMirror}. */
    public CompletionStage<KvMirror> optionalMirror(WatchOptions options) {
        return connection.stage(() -> connection.startOptionalMirror(options));
    }

    /**
     * Converts a future from {@link KvConnection#client()}, or from code built on it, to a stage that completes outside
     * the event loops.
     */
    public <T> CompletionStage<T> stage(Future<T> future) {
        return connection.stage(() -> future);
    }
}

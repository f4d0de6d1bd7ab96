package io.kvorum.api;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Runs each of the {@link Calls} as a stage. */
final class AsyncClient implements AsyncKvorum {
    private final Calls calls;
    private final CallRunner caller;

    AsyncClient(Calls calls, CallRunner caller) {
        this.calls = calls;
        this.caller = caller;
    }

    @Override
    public <T> CompletionStage<Optional<T>> get(String key, Class<T> type) {
        return caller.stage(calls.get(key, type));
    }

    @Override
    public CompletionStage<Optional<Entry>> getEntry(String key, ReadOptions options) {
        return caller.stage(calls.getEntry(key, options));
    }

    @Override
    public CompletionStage<Entry> put(String key, Object value, WriteOptions options) {
        return caller.stage(calls.put(key, value, options));
    }

    @Override
    public CompletionStage<Boolean> putIfAbsent(String key, Object value) {
        return caller.stage(calls.putIfAbsent(key, value, WriteOptions.DEFAULT));
    }

    @Override
    public CompletionStage<Boolean> putIfAbsent(String key, Object value, Duration ttl) {
        return caller.stage(calls.putIfAbsent(key, value, WriteOptions.DEFAULT.ttl(ttl)));
    }

    @Override
    public CompletionStage<Boolean> replace(String key, String etag, Object value) {
        return caller.stage(calls.replace(key, etag, value));
    }

    @Override
    public CompletionStage<Boolean> remove(String key, String etag) {
        return caller.stage(calls.remove(key, etag));
    }

    @Override
    public <T> CompletionStage<T> update(String key, Class<T> type, UnaryOperator<T> change, WriteOptions options) {
        return caller.stage(calls.update(key, type, change, options));
    }

    @Override
    public CompletionStage<Void> delete(String key, WriteOptions options) {
        return caller.stage(calls.delete(key, options));
    }

    @Override
    public CompletionStage<Boolean> expire(String key, WriteOptions options) {
        return caller.stage(calls.expire(key, options));
    }

    @Override
    public CompletionStage<List<Outcome>> batch(List<Operation> operations) {
        return caller.stage(calls.batch(operations));
    }

    @Override
    public CompletionStage<Page> list(ListOptions options) {
        return caller.stage(calls.list(options));
    }

    @Override
    public CompletionStage<Long> count(String prefix) {
        return caller.stage(calls.count(prefix));
    }

    @Override
    public CompletionStage<FencedLock> lock(String name, LockOptions options) {
        return caller.stage(calls.lock(name, options));
    }

    @Override
    public CompletionStage<Optional<FencedLock>> tryLock(String name, LockOptions options) {
        return caller.stage(calls.tryLock(name, options));
    }

    @Override
    public CompletionStage<Optional<FencedLock>> attachLock(String name, String secret, LockOptions options) {
        return caller.stage(calls.attachLock(name, secret, options));
    }

    @Override
    public CompletionStage<Long> add(String key, long amount, AddOptions options) {
        return caller.stage(calls.add(key, amount, options));
    }

    @Override
    public CompletionStage<RateLimitDecision> rateLimit(String key, long rate, Duration per, RateLimitOptions options) {
        return caller.stage(calls.rateLimit(key, rate, per, options));
    }

    @Override
    public <T> CompletionStage<Optional<T>> take(String key, Class<T> type) {
        return caller.stage(calls.take(key, type));
    }

    @Override
    public <T> CompletionStage<T> once(
            String key, Class<T> type, Supplier<? extends CompletionStage<T>> function, OnceOptions options) {
        return caller.stage(calls.once(key, type, function, options));
    }

    @Override
    public <T> CompletionStage<T> onceAs(
            String key, TypeRef<T> type, Supplier<? extends CompletionStage<T>> function, OnceOptions options) {
        return caller.stage(calls.once(key, Objects.requireNonNull(type, "type").type(), function, options));
    }

    @Override
    public CompletionStage<Watch> watch(WatchOptions options, Consumer<WatchEvent> listener) {
        return caller.stage(calls.watch(options, listener));
    }

    @Override
    public CompletionStage<Mirror> mirror(WatchOptions options) {
        return caller.stage(calls.mirror(options));
    }

    @Override
    public CompletionStage<Optional<String>> leader(String name) {
        return caller.stage(calls.leader(name));
    }

    @Override
    public CompletionStage<Health> health() {
        return caller.stage(calls.health());
    }
}

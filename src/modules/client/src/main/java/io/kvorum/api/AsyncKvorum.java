package io.kvorum.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The non-blocking view of a {@link Kvorum}. Each stage fails with the exception that the blocking method would throw.
 * Stages complete on client threads that may block, so dependent actions may call the client again. Cancelling a stage
 * does not undo a write.
 *
 * <p>The number of these threads is limited. To supply your own, use {@link KvorumBuilder#executor}.
 *
 * <p>Arguments are validated, and values are converted to JSON, on the calling thread. An invalid argument may
 * therefore throw immediately.
 *
 * <p>Up to 64 stages run at once, and the pool grows slowly to at most 512 threads if all are blocked. A stage can
 * safely wait for its own call. Blocking calls, lease renewals, listeners and {@code lost()} never queue behind stages,
 * and closing a lock needs no pool thread. If you supply a small {@code executor}, stages must not wait for each other.
 */
public interface AsyncKvorum {

    /** See {@link Kvorum#get(String)}. */
    default CompletionStage<Optional<String>> get(String key) {
        return get(key, String.class);
    }

    /** See {@link Kvorum#get(String, Class)}. */
    <T> CompletionStage<Optional<T>> get(String key, Class<T> type);

    /** See {@link Kvorum#getEntry(String)}. */
    default CompletionStage<Optional<Entry>> getEntry(String key) {
        return getEntry(key, ReadOptions.DEFAULT);
    }

    /** See {@link Kvorum#getEntry(String, ReadOptions)}. */
    CompletionStage<Optional<Entry>> getEntry(String key, ReadOptions options);

    /** See {@link Kvorum#put(String, Object)}. */
    default CompletionStage<Entry> put(String key, Object value) {
        return put(key, value, WriteOptions.DEFAULT);
    }

    /** See {@link Kvorum#put(String, Object, Duration)}. */
    default CompletionStage<Entry> put(String key, Object value, Duration ttl) {
        return put(key, value, WriteOptions.DEFAULT.ttl(ttl));
    }

    /** See {@link Kvorum#put(String, Object, WriteOptions)}. */
    CompletionStage<Entry> put(String key, Object value, WriteOptions options);

    /** See {@link Kvorum#putIfAbsent(String, Object)}. */
    CompletionStage<Boolean> putIfAbsent(String key, Object value);

    /** See {@link Kvorum#putIfAbsent(String, Object, Duration)}. */
    CompletionStage<Boolean> putIfAbsent(String key, Object value, Duration ttl);

    /** See {@link Kvorum#replace}. */
    CompletionStage<Boolean> replace(String key, String etag, Object value);

    /** See {@link Kvorum#remove}. */
    CompletionStage<Boolean> remove(String key, String etag);

    /** See {@link Kvorum#update(String, Class, UnaryOperator)}. */
    default <T> CompletionStage<T> update(String key, Class<T> type, UnaryOperator<T> change) {
        return update(key, type, change, WriteOptions.DEFAULT);
    }

    /** See {@link Kvorum#update(String, Class, UnaryOperator, WriteOptions)}. The function runs where stages complete, and may block. */
    <T> CompletionStage<T> update(String key, Class<T> type, UnaryOperator<T> change, WriteOptions options);

    /** See {@link Kvorum#delete(String)}. */
    default CompletionStage<Void> delete(String key) {
        return delete(key, WriteOptions.DEFAULT);
    }

    /** See {@link Kvorum#delete(String, WriteOptions)}. */
    CompletionStage<Void> delete(String key, WriteOptions options);

    /** See {@link Kvorum#expire(String, Duration)}. */
    default CompletionStage<Boolean> expire(String key, Duration ttl) {
        return expire(key, WriteOptions.DEFAULT.ttl(ttl));
    }

    /** See {@link Kvorum#expire(String, WriteOptions)}. */
    CompletionStage<Boolean> expire(String key, WriteOptions options);

    /** See {@link Kvorum#add(String, long)}. */
    default CompletionStage<Long> add(String key, long amount) {
        return add(key, amount, AddOptions.DEFAULT);
    }

    /** See {@link Kvorum#add(String, long, AddOptions)}. */
    CompletionStage<Long> add(String key, long amount, AddOptions options);

    /** See {@link Kvorum#rateLimit(String, long, Duration)}. */
    default CompletionStage<RateLimitDecision> rateLimit(String key, long rate, Duration per) {
        return rateLimit(key, rate, per, RateLimitOptions.DEFAULT);
    }

    /** See {@link Kvorum#rateLimit(String, long, Duration, RateLimitOptions)}. */
    CompletionStage<RateLimitDecision> rateLimit(String key, long rate, Duration per, RateLimitOptions options);

    /** See {@link Kvorum#take(String)}. */
    default CompletionStage<Optional<String>> take(String key) {
        return take(key, String.class);
    }

    /** See {@link Kvorum#take(String, Class)}. */
    <T> CompletionStage<Optional<T>> take(String key, Class<T> type);

    /** See {@link #once(String, Class, Supplier, OnceOptions)}. */
    default <T> CompletionStage<T> once(String key, Class<T> type, Supplier<? extends CompletionStage<T>> function) {
        return once(key, type, function, OnceOptions.DEFAULT);
    }

    /**
     * See {@link Kvorum#once(String, Class, Supplier, OnceOptions)}. The function is called where stages complete, and the
     * key is held until its stage completes. Once it has begun, its result is stored even if the call is cancelled.
     */
    default <T> CompletionStage<T> once(
            String key, Class<T> type, Supplier<? extends CompletionStage<T>> function, OnceOptions options) {
        throw new UnsupportedOperationException("This client does not support once()");
    }

    /** Like {@link #once(String, Class, Supplier)}, for a generic type such as {@code List<Item>}. */
    default <T> CompletionStage<T> onceAs(
            String key, TypeRef<T> type, Supplier<? extends CompletionStage<T>> function) {
        return onceAs(key, type, function, OnceOptions.DEFAULT);
    }

    /** Like {@link #once(String, Class, Supplier, OnceOptions)}, for a generic type such as {@code List<Item>}. */
    default <T> CompletionStage<T> onceAs(
            String key, TypeRef<T> type, Supplier<? extends CompletionStage<T>> function, OnceOptions options) {
        throw new UnsupportedOperationException("This client does not support onceAs()");
    }

    /** See {@link Kvorum#batch}. */
    CompletionStage<List<Outcome>> batch(List<Operation> operations);

    /** See {@link Kvorum#list}. */
    CompletionStage<Page> list(ListOptions options);

    /** See {@link Kvorum#count}. */
    CompletionStage<Long> count(String prefix);

    /** See {@link Kvorum#watch(String, Consumer)}. */
    default CompletionStage<Watch> watch(String prefix, Consumer<WatchEvent> listener) {
        return watch(WatchOptions.prefix(prefix), listener);
    }

    /** See {@link Kvorum#watch(WatchOptions, Consumer)}. */
    CompletionStage<Watch> watch(WatchOptions options, Consumer<WatchEvent> listener);

    /** See {@link Kvorum#mirror(String)}. */
    default CompletionStage<Mirror> mirror(String prefix) {
        return mirror(WatchOptions.prefix(prefix));
    }

    /** See {@link Kvorum#mirror(WatchOptions)}. */
    CompletionStage<Mirror> mirror(WatchOptions options);

    /** See {@link Kvorum#lock(String)}. */
    default CompletionStage<FencedLock> lock(String name) {
        return lock(name, LockOptions.DEFAULT);
    }

    /**
     * See {@link Kvorum#lock(String, LockOptions)}. A lock that is acquired after its stage was cancelled is released
     * immediately.
     */
    CompletionStage<FencedLock> lock(String name, LockOptions options);

    /** See {@link Kvorum#tryLock(String)}. */
    default CompletionStage<Optional<FencedLock>> tryLock(String name) {
        return tryLock(name, LockOptions.DEFAULT);
    }

    /** See {@link Kvorum#tryLock(String, LockOptions)}. */
    CompletionStage<Optional<FencedLock>> tryLock(String name, LockOptions options);

    /** See {@link Kvorum#attachLock(String, String)}. */
    default CompletionStage<Optional<FencedLock>> attachLock(String name, String secret) {
        return attachLock(name, secret, LockOptions.DEFAULT);
    }

    /** See {@link Kvorum#attachLock(String, String, LockOptions)}. */
    CompletionStage<Optional<FencedLock>> attachLock(String name, String secret, LockOptions options);

    /** See {@link Kvorum#leader}. */
    CompletionStage<Optional<String>> leader(String name);

    /** See {@link Kvorum#health}. */
    CompletionStage<Health> health();
}

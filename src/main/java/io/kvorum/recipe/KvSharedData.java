package io.kvorum.recipe;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvConnection;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.Value;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.shareddata.SharedData;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A replacement for {@code vertx.sharedData()} that keeps locks, counters and maps in Kvorum. Methods with "local" in
 * their name stay within this Vert.x instance. This class is thread-safe. The cluster must use {@code conflicts: lww},
 * which is the default.
 *
 * <p>Futures fail like those of {@link KvClient}. A change to a counter or map that fails with
 * {@link UnknownOutcomeException} was applied either once or not at all.
 */
public final class KvSharedData implements SharedData {
    private final Vertx vertx;
    private final KvClient client;
    private final Queues queues;
    private final Confinement confinement;
    private final Counting counting;
    private final LockOptions lockOptions;
    private final Consumer<Future<Void>> finishBeforeClose;
    private final Function<Confinement, Callbacks> callbacks;
    private final MapCodec codec;

    private KvSharedData(
            Vertx vertx,
            KvClient client,
            LockOptions lockOptions,
            Consumer<Future<Void>> finishBeforeClose,
            Function<Confinement, Callbacks> callbacks,
            MapCodec codec) {
        this.vertx = vertx;
        this.client = client;
        this.queues = Queues.of(vertx);
        this.confinement = queues.confinement();
        this.counting = new Counting(client);
        this.lockOptions = lockOptions;
        this.finishBeforeClose = finishBeforeClose;
        this.callbacks = callbacks;
        this.codec = codec;
    }

    /**
     * Creates shared data that uses a client of the given Vert.x instance. The caller must close the client after
     * releasing its locks.
     */
    public static KvSharedData create(Vertx vertx, KvClient client) {
        return create(vertx, client, LockOptions.DEFAULT);
    }

    /** Like {@link #create(Vertx, KvClient)}, with default options for locks. */
    public static KvSharedData create(Vertx vertx, KvClient client, LockOptions lockOptions) {
        return new KvSharedData(
                vertx,
                Objects.requireNonNull(client, "client"),
                Objects.requireNonNull(lockOptions, "lockOptions"),
                release -> {},
                loop -> Callbacks.on(vertx.getOrCreateContext(), loop),
                MapCodec.DEFAULT);
    }

    /**
     * Creates shared data for an application that does not use Vert.x. Use {@link KvConnection#await} to wait for its
     * futures.
     */
    public static KvSharedData create(KvConnection connection) {
        // A stage counts as a request in flight, and closing the connection waits for those.
        return new KvSharedData(
                connection.vertx(),
                connection.client(),
                LockOptions.DEFAULT,
                connection.async()::stage,
                loop -> Callbacks.onOwnThread(connection, loop),
                MapCodec.DEFAULT);
    }

    /**
     * Returns a copy whose maps also store {@link java.io.Serializable} objects of the named classes, by Java
     * serialization. The JDK's usual data classes are then allowed too. Whoever can write a map's keys can make its
     * readers deserialize these classes, so name only plain data.
     *
     * @param names each a class ({@code com.shop.Cart}), a package ({@code com.shop.*}), or a package with its
     *     subpackages ({@code com.shop.**}). With none, Java serialization is off, which is the default
     * @throws IllegalArgumentException if a name has none of these forms
     */
    public KvSharedData allowedClasses(List<String> names) {
        return new KvSharedData(vertx, client, lockOptions, finishBeforeClose, callbacks, new MapCodec(names));
    }

    /** Acquires a lock with the default options; see {@link #lock(String, LockOptions)}. */
    public Future<KvLock> lock(String name) {
        return lock(name, lockOptions);
    }

    /**
     * Acquires a lock, which is stored in the key {@code lock:NAME}. Callers that wait through the same client are
     * served in order.
     *
     * @return a future that fails with {@link LockHeldException} if the lock is still held when the wait ends
     */
    public Future<KvLock> lock(String name, LockOptions options) {
        return lock(name, options, Promise.<Void>promise().future());
    }

    /**
     * The {@code lock} of a client whose callers can stop waiting. This method is not intended for applications.
     *
     * @param cancelled ends the wait when it succeeds. The result is then a failure, or a lock that the caller must release
     */
    public Future<KvLock> lock(String name, LockOptions options, Future<Void> cancelled) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(options, "options");
        return confinement.run(() -> queues.lock(client, name)
                .take(options, confinement.adopt(cancelled))
                .map(lease -> KvLock.of(confinement, name, lease, finishBeforeClose)));
    }

    /** Attaches a lock with the default options; see {@link #attachLock(String, String, LockOptions)}. */
    public Future<KvLock> attachLock(String name, String secret) {
        return attachLock(name, secret, lockOptions);
    }

    /**
     * Becomes the holder of a lock that {@link KvLock#detach} has left, with a higher fencing token. The options replace
     * those of the former holder, and {@link LockOptions#maxWait()} limits only the wait through an outage.
     *
     * @return a future of the lock, or of null if the secret is wrong, was used or has expired
     */
    public Future<KvLock> attachLock(String name, String secret, LockOptions options) {
        return attachLock(name, secret, options, Promise.<Void>promise().future());
    }

    /**
     * The {@code attachLock} of a client whose callers can stop waiting. This method is not intended for applications.
     *
     * @param cancelled as for {@link #lock(String, LockOptions, Future)}
     */
    public Future<KvLock> attachLock(String name, String secret, LockOptions options, Future<Void> cancelled) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(secret, "secret");
        Objects.requireNonNull(options, "options");
        return confinement.run(
                () -> AttachingKey.attach(queues.loop(client), name, secret, options, confinement.adopt(cancelled))
                        .map(lease -> {
                            if (lease == null) {
                                return null;
                            }
                            queues.lock(client, name).taken(lease, options);
                            return KvLock.of(confinement, name, lease, finishBeforeClose);
                        }));
    }

    /** Runs a function once per key, with the default options; see {@link #once(String, Class, Supplier, KvOnceOptions)}. */
    public <T> Future<T> once(String key, Class<T> type, Supplier<Future<T>> function) {
        return once(key, type, function, KvOnceOptions.DEFAULT);
    }

    /**
     * Runs a function once per key, and gives every caller its stored result. If the function fails, the next caller
     * runs it again, unless the failure reports a {@link KvLockLostException lost lock}. It also runs again if its process
     * dies or stalls for the lease, so pass the key on to the system that has the side effect.
     *
     * @param type {@code String}, {@code Buffer}, {@code byte[]}, {@code Void}, or any type that Vert.x maps to JSON.
     *     For a list of objects, use an array or a record
     * @param function is called on the caller's context. The key is held until its future completes
     * @return a future that fails with the function's own failure, or with {@link KvResultNotStoredException}. After an
     *     {@link KvInProgressException}, a {@link KvFingerprintMismatchException} or a failure of the cluster, this call has
     *     not run the function
     */
    public <T> Future<T> once(String key, Class<T> type, Supplier<Future<T>> function, KvOnceOptions options) {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(function, "function");
        Context caller = vertx.getOrCreateContext();
        AtomicReference<T> returned = new AtomicReference<>();
        Supplier<Future<OnceResult>> encoding = () -> Objects.requireNonNull(
                        function.get(), "The function passed to once() returned null instead of a future")
                .map(result -> {
                    returned.set(result);
                    return new OnceResult(result, OnceCodec::encode);
                });
        return onceEncoded(key, () -> callOn(caller, encoding), options).map(stored -> {
            try {
                return returned.get() == null ? OnceCodec.replay(stored, type) : OnceCodec.decode(stored, type);
            } catch (RuntimeException e) {
                throw new KvResultNotStoredException(
                        "The function for the key " + PlainJson.text(key)
                                + " has run, but its stored result cannot be read as " + type.getName() + ": "
                                + e.getMessage(),
                        returned.get(),
                        e);
            }
        });
    }

    private static <T> Future<T> callOn(Context context, Supplier<Future<T>> function) {
        return Future.future(result -> context.runOnContext(
                now -> Future.succeededFuture().compose(begun -> function.get()).onComplete(result)));
    }

    /**
     * The {@code once} of a client that has its own threads and JSON mapper. This method is not intended for applications.
     *
     * @param function is called on an event loop
     * @return the stored result, which may be null
     */
    public Future<Value> onceEncoded(String key, Supplier<Future<OnceResult>> function, KvOnceOptions options) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(options, "options");
        return confinement.run(() -> queues.once(client, key, options).call(() -> confinement.adopt(function.get())));
    }

    /** Presents a lock of the Vert.x cluster manager as a {@link KvLock}. This method is not intended for applications. */
    public KvLock wrap(String name, LockHandle handle) {
        return new KvLock(confinement, name, handle, finishBeforeClose);
    }

    /** Returns an election whose leader is the holder of the lock with the given name. This does not contact a node. */
    public KvElection election(String name) {
        return new KvElection(queues, client, Objects.requireNonNull(name, "name"), lockOptions, callbacks);
    }

    @Override
    public Future<Lock> getLock(String name) {
        return lock(name).map(Lock.class::cast);
    }

    @Override
    public Future<Lock> getLockWithTimeout(String name, long timeout) {
        return lock(name, lockOptions.maxWait(Duration.ofMillis(timeout))).map(Lock.class::cast);
    }

    /**
     * Runs a block while holding a lock. The future completes after the release, so the client can then be closed. It fails
     * with the block's own failure, or else with {@link KvLockLostException} if the lock was lost. A failed release is only
     * logged.
     */
    @Override
    public <T> Future<T> withLock(String name, long timeout, Supplier<Future<T>> block) {
        return lock(name, lockOptions.maxWait(Duration.ofMillis(timeout))).compose(lock -> Future.succeededFuture()
                .compose(now -> call(block))
                .compose(result -> lock.unlockOrLog().map(result), failure -> lock.unlockOrLog()
                        .transform(any -> Future.failedFuture(failure))));
    }

    /** Wraps an exception as the {@code withLock} of Vert.x does. */
    private static <T> Future<T> call(Supplier<Future<T>> block) {
        try {
            return Objects.requireNonNull(
                    block.get(), "The block passed to withLock() returned null instead of a future");
        } catch (RuntimeException e) {
            return Future.failedFuture(new VertxException(e));
        }
    }

    /**
     * Returns a counter, which is stored in the key {@code counter:NAME} and starts at 0. A change that would overflow
     * fails.
     */
    @Override
    public Future<Counter> getCounter(String name) {
        String key = "counter:" + Objects.requireNonNull(name, "name");
        return Future.succeededFuture(new KvCounter(
                amount -> confinement.run(() -> counting.getAndAdd(key, amount)),
                function -> confinement.run(() -> counting.getAndUpdate(key, function))));
    }

    /**
     * Returns a map whose entries are stored in the keys {@code map:NAME:KEY}. It rejects objects that would need Java
     * serialization, except those of {@link #allowedClasses}.
     */
    @Override
    public <K, V> Future<AsyncMap<K, V>> getAsyncMap(String name) {
        return Future.succeededFuture(
                new KvAsyncMap<>(vertx, client, queues, codec, Objects.requireNonNull(name, "name")));
    }

    @Override
    public <K, V> Future<AsyncMap<K, V>> getClusterWideMap(String name) {
        return getAsyncMap(name);
    }

    @Override
    public Future<Lock> getLocalLock(String name) {
        return vertx.sharedData().getLocalLock(name);
    }

    @Override
    public Future<Lock> getLocalLockWithTimeout(String name, long timeout) {
        return vertx.sharedData().getLocalLockWithTimeout(name, timeout);
    }

    @Override
    public Future<Counter> getLocalCounter(String name) {
        return vertx.sharedData().getLocalCounter(name);
    }

    @Override
    public <K, V> Future<AsyncMap<K, V>> getLocalAsyncMap(String name) {
        return vertx.sharedData().getLocalAsyncMap(name);
    }

    @Override
    public <K, V> LocalMap<K, V> getLocalMap(String name) {
        return vertx.sharedData().getLocalMap(name);
    }
}

package io.kvorum.recipe;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvConnection;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.port.Clock;
import io.kvorum.runtime.SecureEntropy;
import io.kvorum.runtime.SystemClock;
import io.kvorum.runtime.VertxScheduler;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.shareddata.SharedData;
import java.time.Duration;
import java.util.Objects;

/**
 * Takes the place of {@code vertx.sharedData()}, and keeps locks, counters and maps in Kvorum. Whatever has "local" in its name stays in
 * this Vert.x. Callable from any thread. The cluster must have {@code conflicts: lww}, which is the default.
 *
 * <p>Futures fail as those of {@link KvClient} do. A change of a counter or map that fails with {@link UnknownOutcomeException} was applied
 * once or not at all.
 */
public final class KvSharedData implements SharedData {
    private final Vertx vertx;
    private final Confinement confinement;
    private final Loop loop;
    private final Counting counting;
    private final LockOptions lockOptions;

    private KvSharedData(Vertx vertx, KvClient client, LockOptions lockOptions) {
        Clock clock = new SystemClock();
        this.vertx = vertx;
        this.confinement = new Confinement(vertx);
        this.loop =
                new Loop(client, clock, new VertxScheduler(vertx, confinement.context(), clock), new SecureEntropy());
        this.counting = new Counting(client);
        this.lockOptions = lockOptions;
    }

    /** Shared data through a client of this Vert.x. The caller closes the client, after it has released its locks. */
    public static KvSharedData create(Vertx vertx, KvClient client) {
        return create(vertx, client, LockOptions.DEFAULT);
    }

    /** As {@link #create(Vertx, KvClient)}, with the options of locks that are taken without any. */
    public static KvSharedData create(Vertx vertx, KvClient client, LockOptions lockOptions) {
        return new KvSharedData(
                vertx, Objects.requireNonNull(client, "client"), Objects.requireNonNull(lockOptions, "lockOptions"));
    }

    /** Shared data for a program that has no Vert.x. {@link KvConnection#await} waits for its futures. */
    public static KvSharedData create(KvConnection connection) {
        return create(connection.vertx(), connection.client());
    }

    /** Takes a lock with the default options; see {@link #lock(String, LockOptions)}. */
    public Future<KvLock> lock(String name) {
        return lock(name, lockOptions);
    }

    /**
     * Takes a lock, which is the key {@code lock:NAME}. Those who wait for it are served in no order.
     *
     * @return fails with {@link LockHeldException} when somebody else holds it at the end of the wait
     */
    public Future<KvLock> lock(String name, LockOptions options) {
        Objects.requireNonNull(name, "name");
        return confinement.run(
                () -> new Acquisition(loop, name, options).run().map(lease -> new KvLock(confinement, name, lease)));
    }

    @Override
    public Future<Lock> getLock(String name) {
        return lock(name).map(Lock.class::cast);
    }

    @Override
    public Future<Lock> getLockWithTimeout(String name, long timeout) {
        return lock(name, lockOptions.maxWait(Duration.ofMillis(timeout))).map(Lock.class::cast);
    }

    /** A counter, which is the key {@code counter:NAME} and begins at 0. A change that would overflow fails. */
    @Override
    public Future<Counter> getCounter(String name) {
        String key = "counter:" + Objects.requireNonNull(name, "name");
        return Future.succeededFuture(
                new KvCounter(function -> confinement.run(() -> counting.getAndUpdate(key, function))));
    }

    /** A map, whose entries are the keys {@code map:NAME:KEY}. It refuses objects that only Java serialization could store. */
    @Override
    public <K, V> Future<AsyncMap<K, V>> getAsyncMap(String name) {
        return Future.succeededFuture(new KvAsyncMap<>(vertx, loop.client(), Objects.requireNonNull(name, "name")));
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

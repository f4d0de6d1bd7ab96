package io.kvorum.vertx.cluster;

import io.kvorum.client.KvConnection;
import io.kvorum.recipe.KvLock;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.recipe.LockOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** The cluster's maps, counters and locks: those of {@link KvSharedData}, with the cluster's name before their own. Thread-safe. */
final class ClusterData {
    private final Vertx application;
    private final KvSharedData data;
    private final String prefix;
    private final LockOptions lockOptions;

    /** The locks to release when the member leaves, and some that have been released already. */
    private final Set<KvLock> locks = new HashSet<>();

    private int pruneAt;
    private boolean isClosed;

    ClusterData(Vertx application, KvConnection connection, Settings settings) {
        this.application = application;
        this.data = KvSharedData.create(connection).allowedClasses(settings.allowedClasses());
        this.prefix = settings.clusterName() + "/";
        this.lockOptions = LockOptions.DEFAULT.lease(settings.lockLease());
    }

    /** A map whose futures complete on the connection's event loop. */
    <K, V> Future<AsyncMap<K, V>> internalMap(String name) {
        return data.getAsyncMap(prefix + name);
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    <K, V> Future<AsyncMap<K, V>> map(String name) {
        return internalMap(name).map(map -> (AsyncMap<K, V>) forApplication(AsyncMap.class, map));
    }

    Future<Counter> counter(String name) {
        return data.getCounter(prefix + name).map(counter -> forApplication(Counter.class, counter));
    }

    Future<Lock> lock(String name, long timeoutMillis) {
        return data.lock(prefix + name, lockOptions.maxWait(Duration.ofMillis(timeoutMillis)))
                .map(this::remember);
    }

    private synchronized Lock remember(KvLock lock) {
        if (isClosed) {
            lock.release();
            throw new IllegalStateException("This member has left the cluster");
        }
        if (locks.size() >= pruneAt) {
            locks.removeIf(earlier -> !earlier.isHeld());
            pruneAt = 2 * locks.size();
        }
        locks.add(lock);
        return lock;
    }

    /** Releases the locks that are still held. Closing the connection waits for that. */
    synchronized void close() {
        isClosed = true;
        locks.stream().filter(KvLock::isHeld).forEach(KvLock::release);
    }

    /** Makes every future of an interface complete on its caller's context, instead of the event loop that sends the heartbeats. */
    private <T> T forApplication(Class<T> type, Object target) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            try {
                Object result = method.invoke(target, arguments);
                return result instanceof Future<?> future
                        ? Future.fromCompletionStage(future.toCompletionStage(), application.getOrCreateContext())
                        : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}

package io.kvorum.vertx.cluster;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvConnection;
import io.kvorum.recipe.KvSharedData;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;

/** The cluster's maps and counters: those of {@link KvSharedData}, with the cluster's name before their own. Thread-safe. */
final class ClusterData {
    private final Vertx application;
    private final KvSharedData data;
    private final String prefix;

    ClusterData(Vertx application, KvConnection connection, ManagerSettings settings, Context loop, Throttle throttle) {
        this.application = application;
        this.data = KvSharedData.create(connection.vertx(), throttled(connection.client(), loop, throttle))
                .allowedClasses(settings.allowedClasses());
        this.prefix = settings.clusterName() + "/";
    }

    /** Below the maps, which must check and copy a value when they are called. They use only methods that return a future. */
    private static KvClient throttled(KvClient client, Context loop, Throttle throttle) {
        return proxy(KvClient.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode", "toString" -> method.invoke(client);
            default ->
                Future.future(result -> loop.runOnContext(now ->
                        throttle.run(() -> send(client, method, arguments)).onComplete(result)));
        });
    }

    private static Future<Object> send(KvClient client, Method method, Object[] arguments) {
        try {
            return ((Future<?>) method.invoke(client, arguments)).map(Object.class::cast);
        } catch (ReflectiveOperationException e) {
            return Future.failedFuture(Objects.requireNonNullElse(e.getCause(), e));
        }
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

    /** The connection has one event loop, so the result calls the lock on the member's. */
    Lock wrap(String name, HeldLock lock) {
        return data.wrap(prefix + name, lock);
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
        return proxy(type, handler);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}

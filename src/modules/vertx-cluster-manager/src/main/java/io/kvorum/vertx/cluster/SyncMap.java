package io.kvorum.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.shareddata.AsyncMap;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** A blocking view of a map. Vert.x keeps each member's HA deployments in one, under the member's id. */
final class SyncMap<K, V> extends AbstractMap<K, V> {
    /** The name of that map. */
    static final String HA = "__vertx.haInfo";

    /** Makes a call and waits for it. */
    interface Waiter {
        <T> T await(Supplier<Future<T>> call);
    }

    private final AsyncMap<K, V> map;
    private final Waiter waiter;
    private final Supplier<Future<List<String>>> hidden;

    /** @param hidden yields keys to leave out of an iteration, and is asked after the entries have been read */
    SyncMap(AsyncMap<K, V> map, Waiter waiter, Supplier<Future<List<String>>> hidden) {
        this.map = map;
        this.waiter = waiter;
        this.hidden = hidden;
    }

    @Override
    public V get(Object key) {
        return waiter.await(() -> map.get(asKey(key)));
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public V put(K key, V value) {
        V before = get(key);
        waiter.await(() -> map.put(key, value));
        return before;
    }

    @Override
    public V remove(Object key) {
        return waiter.await(() -> map.remove(asKey(key)));
    }

    @Override
    public void clear() {
        waiter.await(map::clear);
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        Map<K, V> entries = waiter.await(map::entries);
        waiter.await(hidden).forEach(key -> entries.remove(asKey(key)));
        return Collections.unmodifiableMap(entries).entrySet();
    }

    @SuppressWarnings("unchecked") // a key of another type is simply not found
    private K asKey(Object key) {
        return (K) key;
    }
}

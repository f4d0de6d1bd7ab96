package io.kvorum.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.shareddata.AsyncMap;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Set;

/**
 * The blocking map in which Vert.x keeps each member's HA deployments, under the member's id. Vert.x never repeats a call that has failed,
 * and would then lose verticles, so its calls wait until the store is back. The atomic ones, which it does not use, fail instead.
 */
final class SyncMap<K, V> extends AbstractMap<K, V> {
    /** The name that Vert.x gives it. */
    static final String HA = "__vertx.haInfo";

    private final AsyncMap<K, V> map;
    private final String ownId;
    private final Session session;
    private final NodeEvents events;

    SyncMap(AsyncMap<K, V> map, String ownId, Session session, NodeEvents events) {
        this.map = map;
        this.ownId = ownId;
        this.session = session;
        this.events = events;
    }

    @Override
    public V get(Object key) {
        return session.awaitPatiently(() -> map.get(asKey(key)));
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public V put(K key, V value) {
        V before = get(key);
        session.awaitPatiently(() -> map.put(key, value));
        return before;
    }

    @Override
    public V putIfAbsent(K key, V value) {
        return session.await(map.putIfAbsent(key, value));
    }

    @Override
    public V replace(K key, V value) {
        return session.await(map.replace(key, value));
    }

    @Override
    public boolean replace(K key, V expected, V value) {
        return session.await(map.replaceIfPresent(key, expected, value));
    }

    @Override
    public void clear() {
        session.awaitPatiently(map::clear);
    }

    @Override
    @SuppressWarnings("unchecked") // a value of another type is simply not equal
    public boolean remove(Object key, Object expected) {
        return session.await(map.removeIfPresent(asKey(key), (V) expected));
    }

    @Override
    public V remove(Object key) {
        if (ownId.equals(key)) {
            // Vert.x is closing, which must not wait for the store.
            Future<V> removal = map.remove(asKey(key));
            session.awaitWhileClosing(own -> removal);
            return removal.result();
        }
        // A member that has returned during its failover still runs its verticles, and needs its entry for the next
        // one.
        return session.awaitPatiently(session::currentMembers).stream().anyMatch(key::equals)
                ? get(key)
                : session.awaitPatiently(() -> map.remove(asKey(key)));
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        Map<K, V> entries = session.awaitPatiently(map::entries);
        // Vert.x takes the entry of a member that it has not heard of for that of a dead one, and would deploy its
        // verticles a second time.
        session.awaitPatiently(session::currentMembers).stream()
                .filter(id -> !events.nodes().contains(id))
                .forEach(id -> entries.remove(asKey(id)));
        return Collections.unmodifiableMap(entries).entrySet();
    }

    @SuppressWarnings("unchecked") // a key of another type is simply not found
    private K asKey(Object key) {
        return (K) key;
    }
}

package io.kvorum.recipe;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.KvClient;
import io.kvorum.client.PutOptions;
import io.kvorum.cluster.Backoff;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * An {@link AsyncMap} that stores each entry in its own key. {@code get} and {@code put} are plain requests, and operations that depend on
 * the previous value are conditional writes. Writes take effect in call order, and a read waits for earlier writes. As in Vert.x, an
 * argument that cannot be stored throws immediately.
 */
final class KvAsyncMap<K, V> implements AsyncMap<K, V> {
    private static final Backoff BACKOFF =
            new Backoff(4, 200, () -> ThreadLocalRandom.current().nextLong());
    private static final int MAX_ATTEMPTS = 50;

    private final Vertx vertx;
    private final KvClient client;
    private final Queues queues;
    private final MapCodec codec;
    private final String name;
    private final Namespace namespace;

    KvAsyncMap(Vertx vertx, KvClient client, Queues queues, MapCodec codec, String name) {
        this.vertx = vertx;
        this.client = client;
        this.queues = queues;
        this.codec = codec;
        this.name = name;
        this.namespace = new Namespace(client, "map", name);
    }

    @Override
    public Future<V> get(K key) {
        String stored = stored(key);
        return written(stored)
                .compose(now -> client.get(stored))
                .map(read -> read.found() ? decode(read.value()) : null);
    }

    @Override
    public Future<Void> put(K key, V value) {
        return put(stored(key), codec.encode(value), PutOptions.DEFAULT);
    }

    @Override
    public Future<Void> put(K key, V value, long ttl) {
        return put(stored(key), codec.encode(value), ending(ttl));
    }

    private Future<Void> put(String stored, Value value, PutOptions options) {
        return inOrder(writes ->
                writes.put(stored, () -> client.put(stored, value, options).mapEmpty()));
    }

    @Override
    public Future<V> putIfAbsent(K key, V value) {
        return swap(key, Objects::isNull, codec.encode(value), PutOptions.DEFAULT)
                .map(this::decode);
    }

    @Override
    public Future<V> putIfAbsent(K key, V value, long ttl) {
        return swap(key, Objects::isNull, codec.encode(value), ending(ttl)).map(this::decode);
    }

    @Override
    public Future<V> remove(K key) {
        return swap(key, Objects::nonNull, null, PutOptions.DEFAULT).map(this::decode);
    }

    @Override
    public Future<Boolean> removeIfPresent(K key, V value) {
        return swapIfEqual(key, value, null, PutOptions.DEFAULT);
    }

    @Override
    public Future<V> replace(K key, V value) {
        return swap(key, Objects::nonNull, codec.encode(value), PutOptions.DEFAULT)
                .map(this::decode);
    }

    @Override
    public Future<V> replace(K key, V value, long ttl) {
        return swap(key, Objects::nonNull, codec.encode(value), ending(ttl)).map(this::decode);
    }

    @Override
    public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue) {
        return swapIfEqual(key, oldValue, codec.encode(newValue), PutOptions.DEFAULT);
    }

    @Override
    public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue, long ttl) {
        return swapIfEqual(key, oldValue, codec.encode(newValue), ending(ttl));
    }

    @Override
    public Future<Void> clear() {
        return inOrder(writes -> writes.clear(namespace::clear));
    }

    @Override
    public Future<Integer> size() {
        return written(null).compose(now -> namespace.size());
    }

    @Override
    public Future<Set<K>> keys() {
        return list(false).map(all -> all.stream().map(this::keyOf).collect(Collectors.toSet()));
    }

    @Override
    public Future<List<V>> values() {
        return entries().map(all -> new ArrayList<>(all.values()));
    }

    @Override
    public Future<Map<K, V>> entries() {
        return list(true).map(all -> {
            Map<K, V> entries = new LinkedHashMap<>();
            all.forEach(entry -> entries.put(keyOf(entry), decode(entry.value())));
            return entries;
        });
    }

    private Future<List<KeyEntry>> list(boolean values) {
        return written(null).compose(now -> namespace.entries(values));
    }

    private <T> Future<T> inOrder(Function<MapWrites, Future<T>> write) {
        return queues.confinement().run(() -> write.apply(queues.writes(client, name)));
    }

    /** Waits for the earlier writes to one key, or to all keys if it is null. */
    private Future<Void> written(String stored) {
        return queues.confinement().run(() -> queues.written(client, name, stored));
    }

    private Future<Boolean> swapIfEqual(K key, V expected, Value next, PutOptions options) {
        Value encoded = codec.encode(expected);
        Predicate<Value> isEqual = found -> found != null && codec.same(found, encoded);
        return swap(key, isEqual, next, options).map(isEqual::test);
    }

    /**
     * Writes {@code next} if the condition holds, and returns the previous value. Null means no value. {@link KvClient#update} would keep
     * the old expiry, whereas in Vert.x a value written without a TTL never expires.
     */
    private Future<Value> swap(K key, Predicate<Value> condition, Value next, PutOptions options) {
        String stored = stored(key);
        return inOrder(writes -> writes.swap(stored, () -> swapNow(stored, condition, next, options)));
    }

    private Future<Value> swapNow(String stored, Predicate<Value> condition, Value next, PutOptions options) {
        return whileOvertaken(
                1, () -> client.get(stored, GetOptions.DEFAULT.linearizable()).compose(read -> {
                    Value found = read.found() ? read.value() : null;
                    if (!condition.test(found)) {
                        return Future.succeededFuture(found);
                    }
                    return next == null
                            ? client.remove(stored, read.etag()).map(found)
                            : client.put(
                                            stored,
                                            next,
                                            found == null ? options.ifAbsent() : options.ifMatch(read.etag()))
                                    .map(found);
                }));
    }

    private Future<Value> whileOvertaken(int number, Supplier<Future<Value>> attempt) {
        return attempt.get()
                .recover(failure -> failure instanceof ConditionFailedException && number < MAX_ATTEMPTS
                        ? vertx.timer(BACKOFF.delayMillis(number))
                                .compose(rested -> whileOvertaken(number + 1, attempt))
                        : Future.failedFuture(failure));
    }

    private static PutOptions ending(long ttlMillis) {
        return PutOptions.DEFAULT.ttl(Duration.ofMillis(ttlMillis));
    }

    private String stored(K key) {
        return namespace.key(codec.encodeKey(key));
    }

    @SuppressWarnings("unchecked") // the caller says what a map holds, as in Vert.x
    private K keyOf(KeyEntry entry) {
        return (K) codec.decodeKey(namespace.member(entry));
    }

    @SuppressWarnings("unchecked") // the caller says what a map holds, as in Vert.x
    private V decode(Value value) {
        return value == null ? null : (V) codec.decode(value);
    }
}

package io.kvorum.vertx.cluster;

import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Simulated time, and a store with TTLs in it. One seed gives one history. */
final class SimWorld {
    private record Task(long due, long number, Runnable work) {}

    private record Stored(String json, String etag, long expires) {}

    final Random random;
    /** The keys whose replicas are down. */
    Predicate<String> unavailable = key -> false;
    /** Whether watches report anything. */
    boolean watchesWork = true;

    /** Whether values that grow are refused. */
    boolean isFull;

    /** When each member last joined or left. */
    final Map<String, Long> listChanges = new HashMap<>();

    /** The event buses that accept connections. */
    Predicate<NodeInfo> listens = eventBus -> true;

    long reads;
    long writes;
    long writtenBytes;

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::due).thenComparingLong(Task::number));
    private final Map<String, Stored> keys = new HashMap<>();
    private final List<BiConsumer<String, String>> watches = new ArrayList<>();
    private long now;
    private long numbers;

    SimWorld(long seed) {
        this.random = new Random(seed);
    }

    long now() {
        return now;
    }

    void after(long millis, Runnable work) {
        tasks.add(new Task(now + millis, numbers++, work));
    }

    void pass(long millis) {
        runUntil(() -> false, millis);
    }

    /** Returns whether the condition came to hold in that time. */
    boolean runUntil(BooleanSupplier condition, long millis) {
        long end = now + millis;
        while (!condition.getAsBoolean()) {
            if (tasks.isEmpty() || tasks.peek().due() > end) {
                now = end;
                return false;
            }
            Task next = tasks.remove();
            now = next.due();
            next.work().run();
        }
        return true;
    }

    Set<String> keys() {
        return keys.keySet().stream()
                .filter(key -> keys.get(key).expires() > now)
                .collect(Collectors.toSet());
    }

    SharedStore.Read read(String key) {
        reads++;
        Stored stored = keys.get(key);
        return stored == null || stored.expires() <= now
                ? new SharedStore.Read(null, null)
                : new SharedStore.Read(new JsonObject(stored.json()), stored.etag());
    }

    boolean refuses(String key, String json) {
        return isFull
                && json != null
                && (!keys.containsKey(key)
                        || json.length() > keys.get(key).json().length());
    }

    /** Null deletes. */
    void write(String key, String json, Duration ttl) {
        writes++;
        if (key.equals(MemberList.KEY)) {
            MemberList.fromJson(new JsonObject(json))
                    .since(MemberList.fromJson(read(key).value()))
                    .forEach(change -> listChanges.put(change.id(), now));
        }
        if (json == null) {
            keys.remove(key);
        } else {
            writtenBytes += json.length();
            keys.put(key, new Stored(json, "etag" + numbers++, ttl != null ? now + ttl.toMillis() : Long.MAX_VALUE));
        }
        if (watchesWork) {
            watches.forEach(watch -> watch.accept(key, json));
        }
    }

    /** Returns null if the key has another ETag. */
    SharedStore.Written compareAndSet(String key, String etag, String json, Duration ttl) {
        if (!Objects.equals(etag, read(key).etag())) {
            return null;
        }
        write(key, json, ttl);
        return new SharedStore.Written(read(key).etag(), numbers++);
    }

    Runnable watch(BiConsumer<String, String> watch) {
        watches.add(watch);
        return () -> watches.remove(watch);
    }
}

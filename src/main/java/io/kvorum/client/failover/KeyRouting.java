package io.kvorum.client.failover;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.http.HttpCall;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Which endpoint a key prefers. Each endpoint is asked of which keys it is a replica, so the client needs no names or addresses of
 * nodes, and calls nobody but its endpoints. Among the replicas, rendezvous hashing decides: a key keeps its endpoint whatever becomes
 * of the others. Any node serves any key, so outdated ranges cost only a hop. Callable from any thread.
 */
public final class KeyRouting {
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);

    public static final HttpCall<Ranges> RANGES = new HttpCall<>(
            HttpMethod.GET,
            "/cluster/ranges",
            Map.of(),
            Map.of("Accept", "application/json"),
            null,
            false,
            KeyRouting::ranges);

    private final List<Target> targets;
    private final Function<Endpoint, Future<Ranges>> ask;
    private final LongSupplier nanoTime;
    private final AtomicLong refreshNanos;

    /** An endpoint that has not told its ranges, such as an older node, counts as a replica of all keys. */
    private final Map<Endpoint, Ranges> held = new ConcurrentHashMap<>();

    /** The keys of which a node is a replica, and the first replica. Nodes before 0.4.0 tell none of the latter. */
    public record Ranges(KeyRanges all, KeyRanges first) {}

    /** @param seed the same in every client that spells the endpoint alike, so that they agree about a key */
    private record Target(Endpoint endpoint, long seed) {}

    private record Rank(Endpoint endpoint, boolean mustForward, long weight) implements Comparable<Rank> {
        @Override
        public int compareTo(Rank other) {
            return mustForward == other.mustForward
                    ? Long.compare(weight, other.weight)
                    : Boolean.compare(mustForward, other.mustForward);
        }
    }

    /** @param ask sends {@link #RANGES} to an endpoint */
    public KeyRouting(List<Endpoint> endpoints, Function<Endpoint, Future<Ranges>> ask, LongSupplier nanoTime) {
        this.targets = endpoints.stream()
                .map(endpoint -> new Target(endpoint, KeyHash.hash(endpoint.toString())))
                .toList();
        this.ask = ask;
        this.nanoTime = nanoTime;
        this.refreshNanos = new AtomicLong(nanoTime.getAsLong());
    }

    /** Null for any other answer, such as a proxy's page. That is no reason to think the endpoint down. */
    private static Ranges ranges(HttpCall.Answer answer) {
        try {
            JsonObject json = answer.json();
            return json.getValue("ranges") instanceof String all
                    ? new Ranges(KeyRanges.parse(all), KeyRanges.parse(json.getString("first", "")))
                    : null;
        } catch (RuntimeException malformed) {
            return null;
        }
    }

    /** All endpoints, the replicas of the key first. It goes by what is known now, and waits for no answer. */
    public List<Endpoint> preferredBy(String key) {
        long position = KeyHash.hash(key);
        return ranked(position, position);
    }

    /** As {@link #preferredBy}, but the key's first replica leads. Rounds queue there, and can do with one round trip. */
    public List<Endpoint> preferredForRound(String key) {
        long position = KeyHash.hash(key);
        List<Endpoint> order = ranked(position, position);
        for (int i = 0; i < order.size(); i++) {
            Ranges ranges = held.get(order.get(i));
            if (ranges != null && ranges.first().contains(position)) {
                order.add(0, order.remove(i));
                break;
            }
        }
        return order;
    }

    /** As {@link #preferredBy}, but all keys rank their replicas alike, in an order that the number decides. */
    public List<Endpoint> preferredInRun(String key, int run) {
        return ranked(KeyHash.hash(key), Integer.toUnsignedLong(run));
    }

    private boolean holds(Endpoint endpoint, long position) {
        Ranges ranges = held.get(endpoint);
        return ranges == null || ranges.all().contains(position);
    }

    /** @param draw decides the order among the replicas */
    private List<Endpoint> ranked(long position, long draw) {
        refreshIfDue();
        List<Rank> ranks = new ArrayList<>(targets.size());
        for (Target target : targets) {
            ranks.add(
                    new Rank(target.endpoint(), !holds(target.endpoint(), position), mix(target.seed() << 32 | draw)));
        }
        Collections.sort(ranks);
        List<Endpoint> order = new ArrayList<>(ranks.size());
        ranks.forEach(rank -> order.add(rank.endpoint()));
        return order;
    }

    /** An endpoint that tells none this time keeps its ranges, so that its keys come back with it. */
    private void refreshIfDue() {
        long due = refreshNanos.get();
        long now = nanoTime.getAsLong();
        if (now - due >= 0 && refreshNanos.compareAndSet(due, now + REFRESH_NANOS)) {
            for (Target target : targets) {
                ask.apply(target.endpoint()).onSuccess(ranges -> {
                    if (ranges != null) {
                        held.put(target.endpoint(), ranges);
                    }
                });
            }
        }
    }

    /** The finalizer of SplitMix64: each bit of the input changes half of those of the result. */
    private static long mix(long bits) {
        long mixed = (bits ^ bits >>> 30) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
        return mixed ^ mixed >>> 31;
    }
}

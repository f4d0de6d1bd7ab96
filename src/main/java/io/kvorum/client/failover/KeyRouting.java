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
 * The routing of keys to endpoints that are their replicas. Each endpoint is asked which key ranges it holds, so the
 * client needs no names or addresses of nodes, and calls only its configured endpoints. Rendezvous hashing chooses
 * among the replicas, so a key keeps its endpoint whatever happens to the others. Any node serves any key, so outdated
 * ranges cost only an extra hop. Thread-safe.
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

    /**
     * The ranges of each endpoint. An endpoint that has not reported any, such as an older node, counts as a replica of
     * all keys.
     */
    private final Map<Endpoint, Ranges> held = new ConcurrentHashMap<>();

    /**
     * The key ranges of which a node is a replica, and those of which it is the first replica. Nodes before 0.4.0 do
     * not report the latter.
     */
    public record Ranges(KeyRanges all, KeyRanges first) {}

    /**
     * An endpoint with its hash seed. The seed is the same in every client that spells the endpoint the same way, so
     * those clients route a key alike.
     */
    private record Target(Endpoint endpoint, long seed) {}

    private record Rank(Endpoint endpoint, boolean mustForward, long weight) implements Comparable<Rank> {
        @Override
        public int compareTo(Rank other) {
            return mustForward == other.mustForward
                    ? Long.compare(weight, other.weight)
                    : Boolean.compare(mustForward, other.mustForward);
        }
    }

    /** Creates the routing, which uses {@code ask} to send {@link #RANGES} to an endpoint. */
    public KeyRouting(List<Endpoint> endpoints, Function<Endpoint, Future<Ranges>> ask, LongSupplier nanoTime) {
        this.targets = endpoints.stream()
                .map(endpoint -> new Target(endpoint, KeyHash.hash(endpoint.toString())))
                .toList();
        this.ask = ask;
        this.nanoTime = nanoTime;
        this.refreshNanos = new AtomicLong(nanoTime.getAsLong());
    }

    /**
     * Parses the ranges. Returns null for any other response, such as a proxy's page, which is no reason to consider
     * the endpoint down.
     */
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

    /**
     * Returns all endpoints, with the key's replicas first. Uses the ranges that are known now, and never waits for a
     * response.
     */
    public List<Endpoint> preferredBy(String key) {
        long position = KeyHash.hash(key);
        return ranked(position, position);
    }

    /**
     * Like {@link #preferredBy}, but starts with the key's first replica. Paxos rounds queue at that node, where they
     * may need only one round trip.
     */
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

    /**
     * Like {@link #preferredBy}, but all keys rank their replicas in the same order, which the number of the run
     * determines.
     */
    public List<Endpoint> preferredInRun(String key, int run) {
        return ranked(KeyHash.hash(key), Integer.toUnsignedLong(run));
    }

    private boolean holds(Endpoint endpoint, long position) {
        Ranges ranges = held.get(endpoint);
        return ranges == null || ranges.all().contains(position);
    }

    /**
     * Ranks the endpoints for a position on the ring. Replicas come first, in an order that {@code draw} determines.
     */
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

    /**
     * Fetches the ranges again. An endpoint that reports none keeps its old ranges, so that its keys return to it when
     * it recovers.
     */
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

    /** The finalizer of SplitMix64: each input bit changes half of the output bits. */
    private static long mix(long bits) {
        long mixed = (bits ^ bits >>> 30) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
        return mixed ^ mixed >>> 31;
    }
}

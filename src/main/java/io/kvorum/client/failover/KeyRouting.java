package io.kvorum.client.failover;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The routing of keys to endpoints that are their replicas, by the ranges that {@link MemberDiscovery} has learned. Rendezvous
 * hashing chooses among the replicas, so a key keeps its endpoint whatever happens to the others. Any node serves any
 * key, so outdated ranges cost only an extra hop. Immutable.
 */
public final class KeyRouting {
    private final List<Target> targets;

    /**
     * The ranges of each endpoint. An endpoint that has not reported any counts as a replica of
     * all keys.
     */
    private final Map<Endpoint, NodeRanges> held;

    /**
     * An endpoint with its hash seed. The seed is the same in every client that spells the endpoint the same way, so
     * those clients route a key alike.
     */
    private record Target(Endpoint endpoint, long seed, boolean isFallback) {}

    private record Rank(Endpoint endpoint, boolean comesLast, boolean isFarther, long weight)
            implements Comparable<Rank> {
        @Override
        public int compareTo(Rank other) {
            if (comesLast != other.comesLast) {
                return Boolean.compare(comesLast, other.comesLast);
            }
            return isFarther == other.isFarther
                    ? Long.compare(weight, other.weight)
                    : Boolean.compare(isFarther, other.isFarther);
        }
    }

    /** Creates a routing in which the {@code fallbacks} among the endpoints count as replicas of no key. */
    KeyRouting(List<Endpoint> endpoints, Map<Endpoint, NodeRanges> held, Set<Endpoint> fallbacks) {
        this.targets = endpoints.stream()
                .map(endpoint -> new Target(endpoint, KeyHash.hash(endpoint.toString()), fallbacks.contains(endpoint)))
                .toList();
        this.held = Map.copyOf(held);
    }

    /** Whether each key has a replica among the endpoints, so that no call needs an extra hop. */
    public boolean reachesAllKeys() {
        List<KeyRanges> ranges = targets.stream()
                .map(target -> held.get(target.endpoint()))
                .map(known -> known == null ? KeyRanges.ALL : known.all())
                .toList();
        return KeyRanges.inAtLeast(1, ranges).equals(KeyRanges.ALL);
    }

    /** Returns all endpoints, with the key's replicas first. */
    public List<Endpoint> preferredBy(String key) {
        return preferredBy(key, Set.of());
    }

    /** Like {@link #preferredBy(String)}, but the {@code farther} replicas come after the other replicas. */
    public List<Endpoint> preferredBy(String key, Set<Endpoint> farther) {
        long position = KeyHash.hash(key);
        return replicasFirst(position, position, farther);
    }

    /** Returns the first of {@link #preferredBy(String)}, without sorting the others. */
    public Endpoint firstPreferredBy(String key) {
        long position = KeyHash.hash(key);
        return Collections.min(ranks(ranges -> ranges.all().contains(position), position, Set.of()))
                .endpoint();
    }

    /**
     * Like {@link #preferredBy(String)}, but starts with the key's first replica. Paxos rounds queue at that node, where they
     * may need only one round trip.
     */
    public List<Endpoint> preferredForRound(String key) {
        long position = KeyHash.hash(key);
        List<Endpoint> order = replicasFirst(position, position, Set.of());
        for (int i = 0; i < order.size(); i++) {
            if (isFirstReplica(order.get(i), position)) {
                order.add(0, order.remove(i));
                break;
            }
        }
        return order;
    }

    /** Whether the endpoint has reported that it is the key's first replica, and is not a fallback. */
    public boolean isHome(Endpoint endpoint, String key) {
        return isFirstReplica(endpoint, KeyHash.hash(key))
                && targets.stream().anyMatch(target -> target.endpoint().equals(endpoint) && !target.isFallback());
    }

    private boolean isFirstReplica(Endpoint endpoint, long position) {
        NodeRanges ranges = held.get(endpoint);
        return ranges != null && ranges.first().contains(position);
    }

    /**
     * Like {@link #preferredBy(String, Set)}, but all keys rank their replicas in the same order, which the number of the run
     * determines.
     */
    public List<Endpoint> preferredInRun(String key, int run, Set<Endpoint> farther) {
        return replicasFirst(KeyHash.hash(key), Integer.toUnsignedLong(run), farther);
    }

    /** Returns all endpoints in an order that {@code draw} determines, but those without keys last. */
    public List<Endpoint> shuffled(int draw) {
        return ranked(ranges -> !ranges.all().isEmpty(), Integer.toUnsignedLong(draw), Set.of());
    }

    private List<Endpoint> replicasFirst(long position, long draw, Set<Endpoint> farther) {
        return ranked(ranges -> ranges.all().contains(position), draw, farther);
    }

    /** Ranks the endpoints whose ranges suit the call first, in an order that {@code draw} determines. */
    private List<Endpoint> ranked(Predicate<NodeRanges> suits, long draw, Set<Endpoint> farther) {
        List<Rank> ranks = ranks(suits, draw, farther);
        Collections.sort(ranks);
        List<Endpoint> order = new ArrayList<>(ranks.size());
        ranks.forEach(rank -> order.add(rank.endpoint()));
        return order;
    }

    private List<Rank> ranks(Predicate<NodeRanges> suits, long draw, Set<Endpoint> farther) {
        List<Rank> ranks = new ArrayList<>(targets.size());
        for (Target target : targets) {
            NodeRanges ranges = held.get(target.endpoint());
            boolean comesLast = target.isFallback() || (ranges != null && !suits.test(ranges));
            ranks.add(new Rank(
                    target.endpoint(),
                    comesLast,
                    farther.contains(target.endpoint()),
                    mix(target.seed() << 32 | draw)));
        }
        return ranks;
    }

    /** The finalizer of SplitMix64: each input bit changes half of the output bits. */
    private static long mix(long bits) {
        long mixed = (bits ^ bits >>> 30) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
        return mixed ^ mixed >>> 31;
    }
}

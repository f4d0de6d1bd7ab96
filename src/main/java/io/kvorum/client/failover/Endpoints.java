package io.kvorum.client.failover;

import io.kvorum.client.KvClientOptions;
import io.kvorum.client.connection.Endpoint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * The client's view of the health of its endpoints, shared by calls, batches and watches. Healthy endpoints are tried
 * first, in the caller's order. Then come those that are much slower, then the sick ones, and last the unresponsive
 * ones, ordered by the backoff that they have left. An endpoint is sick if it responds, but reports a problem or has
 * refused or delayed a call.
 *
 * <p>No endpoint is ever left out, so that a client keeps trying even after all its nodes have failed. An endpoint
 * whose backoff has ended is restored once it passes a probe. Thread-safe.
 */
public final class Endpoints {
    private static final long MAX_BACKOFF_MILLIS = 30_000;
    private static final int MAX_DOUBLINGS = 16;

    /** An endpoint that fails this soon after it was restored continues its backoff. */
    private static final long PROBATION_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Reads ignore smaller differences between round-trip times, which even the nodes of one machine show. */
    private static final long FARTHER_FOR_READS_MILLIS = 1;

    /** Smaller differences between the last two probes of each endpoint are noise. */
    private static final long FARTHER_MILLIS = 10;

    private static final long MUCH_SLOWER_MILLIS = 50;

    private final List<Endpoint> configured;
    /** The configured endpoints, followed by the members that {@link MemberDiscovery} has found. */
    private volatile List<Endpoint> all;

    private final long backoffMillis;
    private final LongSupplier nanoTime;
    /**
     * The unhealthy endpoints. Endpoints seldom fail, so the map is replaced as a whole under the lock, and readers get
     * a consistent snapshot without locking.
     */
    private volatile Map<Endpoint, Trouble> troubled = Map.of();

    /** The last failure record of each restored endpoint, valid until the end of its probation. Guarded by this. */
    private final Map<Endpoint, Trouble> restored = new HashMap<>();

    private final Map<Endpoint, EndpointStats> stats = new ConcurrentHashMap<>();
    private volatile Set<Endpoint> fartherForReads = Set.of();
    private volatile Set<Endpoint> farther = Set.of();
    private volatile Set<Endpoint> muchSlower = Set.of();

    /**
     * The failure record of an unhealthy endpoint.
     *
     * @param failures the number of consecutive failures
     * @param countedNanos when the last failure was counted
     * @param untilNanos when the backoff ends
     * @param silent whether the endpoint was unresponsive, rather than sick
     */
    private record Trouble(int failures, long countedNanos, long untilNanos, boolean silent) {}

    /** The order in which calls try endpoints. */
    private enum Rank {
        HEALTHY,
        DISTANT,
        SICK,
        UNRESPONSIVE
    }

    public Endpoints(KvClientOptions options, LongSupplier nanoTime) {
        this.configured = options.endpoints().stream()
                .map(text -> Endpoint.parse(text, options.credentials().impliesTls()))
                .distinct()
                .toList();
        this.backoffMillis = options.backoff().toMillis();
        this.nanoTime = nanoTime;
        this.all = configured;
        configured.forEach(this::stats);
    }

    public List<Endpoint> configured() {
        return configured;
    }

    /** Returns all endpoints, the configured ones first. */
    public List<Endpoint> all() {
        return all;
    }

    /** Replaces the endpoints, and forgets all others. Calls that are still using one of those are not affected. */
    public synchronized void use(List<Endpoint> endpoints) {
        all = List.copyOf(endpoints);
        Set<Endpoint> inUse = Set.copyOf(endpoints);
        stats.keySet().retainAll(inUse);
        restored.keySet().retainAll(inUse);
        Map<Endpoint, Trouble> changed = new HashMap<>(troubled);
        changed.keySet().retainAll(inUse);
        troubled = changed;
    }

    public EndpointStats stats(Endpoint endpoint) {
        EndpointStats known = stats.get(endpoint);
        return known != null
                ? known
                : stats.computeIfAbsent(endpoint, first -> new EndpointStats(nanoTime.getAsLong()));
    }

    /** Records the round-trip time of a probe, and works out again which endpoints are distant. */
    public synchronized void probed(Endpoint endpoint, long tookNanos) {
        stats(endpoint).probed(tookNanos);
        long nearestMillis = least(EndpointStats::roundTripMillis);
        farther = beyond(EndpointStats::roundTripMillis, 2 * nearestMillis + FARTHER_MILLIS);
        muchSlower = beyond(EndpointStats::roundTripMillis, 4 * nearestMillis + MUCH_SLOWER_MILLIS);
        // Noise only adds time. So one fast probe shows that an endpoint is near, but it takes several to outdo the
        // others.
        long nearestNanos = least(EndpointStats::confirmedProbeNanos);
        long marginNanos = Math.max(nearestNanos, TimeUnit.MILLISECONDS.toNanos(FARTHER_FOR_READS_MILLIS));
        fartherForReads = beyond(EndpointStats::fastestProbeNanos, nearestNanos + marginNanos);
    }

    /** Returns the least such time among the healthy endpoints, or one that no endpoint exceeds if none is known. */
    private long least(ToLongFunction<EndpointStats> time) {
        return all.stream()
                .filter(each -> !isInTrouble(each))
                .map(this::stats)
                .mapToLong(time)
                .filter(known -> known >= 0)
                .min()
                .orElse(TimeUnit.DAYS.toNanos(1));
    }

    private Set<Endpoint> beyond(ToLongFunction<EndpointStats> time, long limit) {
        Set<Endpoint> found = new HashSet<>(all);
        found.removeIf(endpoint -> time.applyAsLong(stats(endpoint)) <= limit);
        return found;
    }

    /** Returns the endpoints that are clearly twice as far away as the nearest, as those in other zones are. */
    public Set<Endpoint> fartherForReads() {
        return fartherForReads;
    }

    /** Like {@link #mayDistanceMatter}, for a read that would avoid the endpoints of {@link #fartherForReads}. */
    public boolean mayDistanceMatterToRead(long tookMillis) {
        return tookMillis >= FARTHER_FOR_READS_MILLIS || !fartherForReads.isEmpty();
    }

    /** Whether a call of this duration is a reason to measure the round-trip times of all endpoints. */
    public boolean mayDistanceMatter(long tookMillis) {
        return tookMillis > FARTHER_MILLIS || hasDistantEndpoints();
    }

    /** Whether the round-trip times make some calls avoid an endpoint. */
    public boolean hasDistantEndpoints() {
        return !farther.isEmpty();
    }

    /** Like {@link #inOrder(List)}, but also prefers nearby endpoints. For calls that any node serves equally well. */
    public List<Endpoint> nearestFirst(List<Endpoint> preferred) {
        return inOrder(preferred, farther);
    }

    /** Returns all endpoints, best first. */
    public List<Endpoint> inOrder() {
        return inOrder(all);
    }

    /**
     * Returns the endpoints in the order in which a call should try them.
     *
     * @param preferred all endpoints, in the order to use if they are healthy
     */
    public List<Endpoint> inOrder(List<Endpoint> preferred) {
        return inOrder(preferred, muchSlower);
    }

    private List<Endpoint> inOrder(List<Endpoint> preferred, Set<Endpoint> distant) {
        // Read only once, because other threads replace the map, and a sort may throw if its order changes midway.
        Map<Endpoint, Trouble> asOfNow = troubled;
        if (asOfNow.isEmpty() && distant.isEmpty()) {
            return preferred;
        }
        long now = nanoTime.getAsLong();
        List<Endpoint> order = new ArrayList<>(preferred);
        Comparator<Endpoint> byRank = Comparator.comparing(each -> rank(asOfNow.get(each), distant.contains(each)));
        // Sick endpoints rank equally, so that each key keeps its endpoint when all nodes are sick.
        order.sort(byRank.thenComparingLong(each -> {
            Trouble trouble = asOfNow.get(each);
            return trouble != null && trouble.silent ? remainingNanos(trouble, now) : 0;
        }));
        return order;
    }

    private static Rank rank(Trouble trouble, boolean isDistant) {
        if (trouble == null) {
            return isDistant ? Rank.DISTANT : Rank.HEALTHY;
        }
        return trouble.silent ? Rank.UNRESPONSIVE : Rank.SICK;
    }

    /** Whether the endpoint is unresponsive: it failed to respond, and nothing has been received from it since. */
    public boolean isSilent(Endpoint endpoint) {
        Trouble trouble = troubled.get(endpoint);
        return trouble != null && trouble.silent && !stats(endpoint).wasHeardSince(trouble.countedNanos);
    }

    /** Whether a call that is waiting at endpoint {@code one} should move to endpoint {@code other}. */
    public boolean isBetter(Endpoint other, Endpoint one) {
        return isInTrouble(one) && (!isInTrouble(other) || (isSilent(one) && !isSilent(other)));
    }

    /** Records a response of any kind, and whether the node reported itself as sick in it. */
    public void heard(Endpoint endpoint, boolean saysSick) {
        long now = nanoTime.getAsLong();
        stats(endpoint).heard(now, saysSick);
        if (saysSick && !isInTrouble(endpoint)) {
            avoid(endpoint, now);
        }
    }

    /** Whether the endpoint is unhealthy, so that calls avoid it. */
    public boolean isInTrouble(Endpoint endpoint) {
        return troubled.containsKey(endpoint);
    }

    /**
     * Returns the unhealthy endpoints whose backoff has ended, which the caller should probe. Their backoff restarts,
     * so that no other caller probes them too.
     */
    List<Endpoint> dueForProbe() {
        return troubled.isEmpty() ? List.of() : restartEndedBackoffs();
    }

    private synchronized List<Endpoint> restartEndedBackoffs() {
        long now = nanoTime.getAsLong();
        List<Endpoint> due = new ArrayList<>();
        Map.copyOf(troubled).forEach((endpoint, trouble) -> {
            if (remainingNanos(trouble, now) == 0) {
                due.add(endpoint);
                put(
                        endpoint,
                        new Trouble(
                                trouble.failures,
                                trouble.countedNanos,
                                now + backoffNanos(trouble.failures),
                                trouble.silent));
            }
        });
        return due;
    }

    private void put(Endpoint endpoint, Trouble trouble) {
        Map<Endpoint, Trouble> changed = new HashMap<>(troubled);
        changed.put(endpoint, trouble);
        troubled = changed;
    }

    /** Returns the backoff after the given number of consecutive failures. */
    private long backoffNanos(int failures) {
        long millis = Math.min(backoffMillis << (failures - 1), Math.max(backoffMillis, MAX_BACKOFF_MILLIS));
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private static long remainingNanos(Trouble trouble, long now) {
        return Math.max(0, trouble.untilNanos - now);
    }

    /**
     * Records that the endpoint could not be reached or did not respond. Of all the attempts that fail in one outage,
     * only the first counts as a failure. The others began before the outage was known, and only restart the backoff.
     *
     * @param begunNanos when the attempt began
     */
    public void failed(Endpoint endpoint, long begunNanos) {
        count(endpoint, begunNanos, true);
    }

    /**
     * Like {@link #failed}, but for an endpoint that responds: it reports itself as sick, or another endpoint has
     * served a call that it did not.
     */
    public void avoid(Endpoint endpoint, long begunNanos) {
        count(endpoint, begunNanos, false);
    }

    private synchronized void count(Endpoint endpoint, long begunNanos, boolean silent) {
        // A call may outlast the member's departure, and nothing would ever end the probes.
        if (!all.contains(endpoint)) {
            return;
        }
        long now = nanoTime.getAsLong();
        Trouble probation = restored.remove(endpoint);
        Trouble before = probation != null && remainingNanos(probation, now) > 0 ? probation : troubled.get(endpoint);
        boolean counts = before == null || begunNanos - before.countedNanos >= 0;
        int earlier = before == null ? 0 : before.failures;
        int failures = counts ? Math.min(earlier + 1, MAX_DOUBLINGS) : earlier;
        put(
                endpoint,
                new Trouble(
                        failures,
                        counts ? now : before.countedNanos,
                        now + backoffNanos(failures),
                        silent || isSilent(endpoint)));
    }

    /**
     * Records that the endpoint has served an attempt, which makes it healthy again. An attempt that began before the
     * last failure proves nothing.
     */
    public void answered(Endpoint endpoint, long begunNanos) {
        Trouble trouble = troubled.get(endpoint);
        if (trouble != null
                && begunNanos - trouble.countedNanos >= 0
                && !stats(endpoint).saysSick()) {
            forget(endpoint);
        }
    }

    /**
     * Restores an endpoint that has passed a probe. It is put on probation, because a node can pass probes while it
     * fails calls.
     */
    synchronized void restore(Endpoint endpoint) {
        Trouble trouble = troubled.get(endpoint);
        if (trouble != null) {
            restored.put(
                    endpoint,
                    new Trouble(trouble.failures, trouble.countedNanos, nanoTime.getAsLong() + PROBATION_NANOS, false));
            forget(endpoint);
        }
    }

    private synchronized void forget(Endpoint endpoint) {
        Map<Endpoint, Trouble> changed = new HashMap<>(troubled);
        changed.remove(endpoint);
        troubled = changed;
    }
}

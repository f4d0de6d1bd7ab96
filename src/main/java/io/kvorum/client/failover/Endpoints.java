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
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The client's one judgement of its endpoints, for calls, batches and watches alike. Healthy ones come first, in the caller's order; then
 * those that are much slower; then the sick; then the silent, the longest rested first. None is ever left out, so that a client whose
 * nodes all failed once still asks. One that has rested comes forward when it has passed a probe. Callable from any thread.
 */
public final class Endpoints {
    private static final long MAX_BACKOFF_MILLIS = 30_000;
    private static final int MAX_DOUBLINGS = 16;

    /** An endpoint that fails this soon after it was restored continues its backoff. */
    private static final long PROBATION_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Smaller differences between round trips are noise. */
    private static final long FARTHER_MILLIS = 10;

    private static final long MUCH_SLOWER_MILLIS = 50;

    private final List<Endpoint> configured;
    private final long backoffMillis;
    private final LongSupplier nanoTime;
    /** Replaced as a whole under the lock, so that a reader without it sees one moment: endpoints seldom fail. */
    private volatile Map<Endpoint, Trouble> troubled = Map.of();

    /** The last trouble of restored endpoints, until the end of their probation. Guarded by this. */
    private final Map<Endpoint, Trouble> restored = new HashMap<>();

    private final Map<Endpoint, EndpointStats> stats = new HashMap<>();
    private volatile Set<Endpoint> farther = Set.of();
    private volatile Set<Endpoint> muchSlower = Set.of();

    /**
     * What is held against an endpoint.
     *
     * @param failures in a row
     * @param countedNanos when the last of them was counted
     * @param untilNanos when it has rested
     * @param silent whether it gave no response
     */
    private record Trouble(int failures, long countedNanos, long untilNanos, boolean silent) {}

    public Endpoints(KvClientOptions options, LongSupplier nanoTime) {
        this.configured = options.endpoints().stream()
                .map(text -> Endpoint.parse(text, options.credentials().impliesTls()))
                .distinct()
                .toList();
        this.backoffMillis = options.backoff().toMillis();
        this.nanoTime = nanoTime;
        configured.forEach(endpoint -> stats.put(endpoint, new EndpointStats(nanoTime.getAsLong())));
    }

    public EndpointStats stats(Endpoint endpoint) {
        return stats.get(endpoint);
    }

    /** Notes the round trip of a probe. */
    public synchronized void probed(Endpoint endpoint, long tookMillis) {
        stats(endpoint).probed(tookMillis);
        long nearest = configured.stream()
                .filter(each -> !isInTrouble(each))
                .mapToLong(each -> stats(each).roundTripMillis())
                .filter(millis -> millis >= 0)
                .min()
                .orElse(Integer.MAX_VALUE);
        farther = beyond(2 * nearest + FARTHER_MILLIS);
        muchSlower = beyond(4 * nearest + MUCH_SLOWER_MILLIS);
    }

    private Set<Endpoint> beyond(long millis) {
        Set<Endpoint> found = new HashSet<>(configured);
        found.removeIf(endpoint -> stats(endpoint).roundTripMillis() <= millis);
        return found;
    }

    /** Whether a call of this duration is a reason to measure the distances. */
    public boolean mayDistanceMatter(long tookMillis) {
        return tookMillis > FARTHER_MILLIS || !farther.isEmpty();
    }

    /** As {@link #inOrder(List)}, for a read that any node serves equally well. */
    public List<Endpoint> nearestFirst(List<Endpoint> preferred) {
        return inOrder(preferred, farther);
    }

    /** All endpoints, the most promising first. */
    public List<Endpoint> inOrder() {
        return inOrder(configured);
    }

    /**
     * Returns the endpoints in the order in which a call should try them.
     *
     * @param preferred all endpoints, in the order for those that work
     */
    public List<Endpoint> inOrder(List<Endpoint> preferred) {
        return inOrder(preferred, muchSlower);
    }

    private List<Endpoint> inOrder(List<Endpoint> preferred, Set<Endpoint> distant) {
        // Looked at once: others change it meanwhile, and a sort whose order changes under it may fail.
        Map<Endpoint, Trouble> asOfNow = troubled;
        if (asOfNow.isEmpty() && distant.isEmpty()) {
            return preferred;
        }
        long now = nanoTime.getAsLong();
        List<Endpoint> order = new ArrayList<>(preferred);
        order.sort(Comparator.comparingLong(endpoint -> {
            Trouble trouble = asOfNow.get(endpoint);
            if (trouble != null) {
                // When all nodes are sick, each key should still keep its endpoint.
                return trouble.silent ? restNanos(trouble, now) : -1;
            }
            return distant.contains(endpoint) ? -2 : -3;
        }));
        return order;
    }

    /** Whether the endpoint gave no response, and has given none since. */
    public boolean isSilent(Endpoint endpoint) {
        Trouble trouble = troubled.get(endpoint);
        return trouble != null && trouble.silent && !stats(endpoint).wasHeardSince(trouble.countedNanos);
    }

    /** Whether a call that waits at one endpoint has reason to move to the other. */
    public boolean isBetter(Endpoint other, Endpoint one) {
        return isInTrouble(one) && (!isInTrouble(other) || (isSilent(one) && !isSilent(other)));
    }

    /** Notes a response of any kind. */
    public void heard(Endpoint endpoint, boolean saysSick) {
        long now = nanoTime.getAsLong();
        stats(endpoint).heard(now, saysSick);
        if (saysSick && !isInTrouble(endpoint)) {
            avoid(endpoint, now);
        }
    }

    /** Whether calls avoid the endpoint. */
    public boolean isInTrouble(Endpoint endpoint) {
        return troubled.containsKey(endpoint);
    }

    /**
     * Those in trouble that have rested, for the caller to ask whether they answer again. They rest on meanwhile, so that nobody
     * else does.
     */
    List<Endpoint> rested() {
        return troubled.isEmpty() ? List.of() : restOn();
    }

    private synchronized List<Endpoint> restOn() {
        long now = nanoTime.getAsLong();
        List<Endpoint> rested = new ArrayList<>();
        Map.copyOf(troubled).forEach((endpoint, trouble) -> {
            if (restNanos(trouble, now) == 0) {
                rested.add(endpoint);
                put(
                        endpoint,
                        new Trouble(
                                trouble.failures,
                                trouble.countedNanos,
                                now + restNanos(trouble.failures),
                                trouble.silent));
            }
        });
        return rested;
    }

    private void put(Endpoint endpoint, Trouble trouble) {
        Map<Endpoint, Trouble> changed = new HashMap<>(troubled);
        changed.put(endpoint, trouble);
        troubled = changed;
    }

    /** How long an endpoint rests after so many failures in a row. */
    private long restNanos(int failures) {
        long millis = Math.min(backoffMillis << (failures - 1), Math.max(backoffMillis, MAX_BACKOFF_MILLIS));
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private static long restNanos(Trouble trouble, long now) {
        return Math.max(0, trouble.untilNanos - now);
    }

    /**
     * The endpoint could not be reached or did not answer. Of all attempts that one outage ends only the first counts: the
     * others began before anybody knew of it, and only let the endpoint's rest begin anew.
     *
     * @param begunNanos when the attempt began
     */
    public void failed(Endpoint endpoint, long begunNanos) {
        count(endpoint, begunNanos, true);
    }

    /** As {@link #failed}, for an endpoint that responds: it says that it is sick, or another has served a call that it did not. */
    public void avoid(Endpoint endpoint, long begunNanos) {
        count(endpoint, begunNanos, false);
    }

    private synchronized void count(Endpoint endpoint, long begunNanos, boolean silent) {
        long now = nanoTime.getAsLong();
        Trouble probation = restored.remove(endpoint);
        Trouble before = probation != null && restNanos(probation, now) > 0 ? probation : troubled.get(endpoint);
        boolean counts = before == null || begunNanos - before.countedNanos >= 0;
        int earlier = before == null ? 0 : before.failures;
        int failures = counts ? Math.min(earlier + 1, MAX_DOUBLINGS) : earlier;
        put(
                endpoint,
                new Trouble(
                        failures,
                        counts ? now : before.countedNanos,
                        now + restNanos(failures),
                        silent || isSilent(endpoint)));
    }

    /** The endpoint has served an attempt that began then. One from before its trouble proves nothing. */
    public void answered(Endpoint endpoint, long begunNanos) {
        Trouble trouble = troubled.get(endpoint);
        if (trouble != null
                && begunNanos - trouble.countedNanos >= 0
                && !stats(endpoint).saysSick()) {
            forget(endpoint);
        }
    }

    /** The endpoint has passed a probe, which a node can do while it fails calls. */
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

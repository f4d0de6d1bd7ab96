package io.kvorum.client.failover;

import io.kvorum.client.connection.Endpoint;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The client's view of the cluster: the key ranges of each endpoint and, if the application wants that, the other
 * members. While the client is in use, it asks every node twice a minute. No call waits for the responses.
 *
 * <ol>
 *   <li>The configured endpoints determine the cluster, by its id, and are never dropped.
 *   <li>A member is <em>listed</em> while any responding node of that cluster names its address. If no node responds,
 *       the list stays as it is.
 *   <li>A listed member is used once it has responded at that address as a member of that cluster.
 *   <li>A node that stops responding keeps its ranges, so that its keys return to it when it recovers.
 *       {@link Endpoints} keeps calls away from it meanwhile.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class MemberDiscovery {
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_MEMBERS = 1_000;

    private final List<Endpoint> configured;
    private final boolean findsMembers;
    private final boolean usesTls;
    private final Host host;
    private final LongSupplier nanoTime;
    private final AtomicLong refreshNanos;
    private final Promise<Void> firstRefresh = Promise.promise();

    /** The last ranges of each endpoint that is in use. Guarded by this, like the next field. */
    private final Map<Endpoint, NodeRanges> held = new HashMap<>();

    /** The listed members that are not configured. */
    private Set<Endpoint> listed = Set.of();

    private volatile String clusterId = "";
    private volatile KeyRouting routing;

    /** The port to the client's connections. */
    public interface Host {
        /** Sends {@link NodeRanges#REQUEST}. Fails if the endpoint does not respond. */
        Future<Optional<NodeRanges>> ask(Endpoint endpoint);

        /** Makes these the endpoints of the client. Called before any routing that names them is handed out. */
        void use(List<Endpoint> endpoints);
    }

    public MemberDiscovery(List<Endpoint> configured, boolean findsMembers, Host host, LongSupplier nanoTime) {
        this.configured = configured;
        this.findsMembers = findsMembers;
        this.usesTls = configured.stream().anyMatch(Endpoint::ssl);
        this.host = host;
        this.nanoTime = nanoTime;
        this.refreshNanos = new AtomicLong(nanoTime.getAsLong());
        this.routing = new KeyRouting(configured, Map.of(), Set.of());
    }

    /** Returns the routing by what is known now, and starts a refresh if one is due. */
    public KeyRouting routing() {
        refreshIfDue();
        return routing;
    }

    /** Like {@link #routing}, but completes only once every node, listed members included, has responded or failed to. */
    public Future<KeyRouting> learnedRouting() {
        refreshIfDue();
        return firstRefresh.future().map(ended -> routing);
    }

    /** The id of the configured endpoints' cluster; empty until one of them has told it. */
    public String clusterId() {
        return clusterId;
    }

    /** Asks all known nodes again if that is due, without waiting for them. */
    public void refreshIfDue() {
        long due = refreshNanos.get();
        long now = nanoTime.getAsLong();
        if (now - due >= 0 && refreshNanos.compareAndSet(due, now + REFRESH_NANOS)) {
            askAll(known()).onComplete(ended -> firstRefresh.tryComplete());
        }
    }

    private synchronized List<Endpoint> known() {
        List<Endpoint> known = new ArrayList<>(configured);
        known.addAll(listed);
        return known;
    }

    private Future<Void> askAll(List<Endpoint> nodes) {
        return Future.join(nodes.stream().map(this::ask).toList()).mapEmpty();
    }

    /** Asks a node, and then the members that it newly lists. */
    private Future<Void> ask(Endpoint endpoint) {
        return host.ask(endpoint)
                .transform(response ->
                        askAll(response.succeeded() ? responded(endpoint, response.result()) : failed(endpoint)));
    }

    /** Records a response, and returns the members that it adds to the list. */
    private synchronized List<Endpoint> responded(Endpoint endpoint, Optional<NodeRanges> ranges) {
        if (!configured.contains(endpoint)) {
            held.remove(endpoint);
            ranges.filter(member -> !member.address().isEmpty()).ifPresent(member -> held.put(endpoint, member));
        } else if (ranges.isPresent()) {
            held.put(endpoint, ranges.get());
        } else {
            return failed(endpoint);
        }
        return update();
    }

    private synchronized List<Endpoint> failed(Endpoint endpoint) {
        held.computeIfPresent(endpoint, (same, ranges) -> ranges.withoutMembers());
        return update();
    }

    /** Applies the responses so far, and returns the members that are newly listed. */
    private List<Endpoint> update() {
        Set<Endpoint> before = listed;
        if (findsMembers) {
            updateMembers();
        }
        List<Endpoint> inUse = new ArrayList<>(configured);
        listed.stream().filter(held::containsKey).forEach(inUse::add);
        host.use(inUse);
        routing = new KeyRouting(inUse, held, fallbacks());
        return listed.stream().filter(member -> !before.contains(member)).toList();
    }

    private void updateMembers() {
        List<String> ids = configured.stream()
                .map(held::get)
                .filter(Objects::nonNull)
                .map(NodeRanges::clusterId)
                .filter(id -> !id.isEmpty())
                .toList();
        if (!ids.isEmpty() && !ids.contains(clusterId)) {
            clusterId = ids.get(0);
            listed = Set.of();
        }
        Set<Endpoint> named = held.values().stream()
                .filter(this::isOfCluster)
                .flatMap(ranges -> ranges.members().stream())
                .distinct()
                .sorted()
                .limit(MAX_MEMBERS)
                .flatMap(address -> endpointAt(address).stream())
                .collect(Collectors.toCollection(LinkedHashSet::new));
        if (!named.isEmpty()) {
            configured.forEach(named::remove);
            listed = named;
        }
        held.entrySet()
                .removeIf(entry -> !configured.contains(entry.getKey())
                        && !(listed.contains(entry.getKey()) && isOfCluster(entry.getValue())));
    }

    private boolean isOfCluster(NodeRanges ranges) {
        return !clusterId.isEmpty() && clusterId.equals(ranges.clusterId());
    }

    /** The scheme is the client's own, so that a member list cannot make it send a token without TLS. */
    private Optional<Endpoint> endpointAt(String address) {
        try {
            return Optional.of(Endpoint.parse((usesTls ? "https://" : "http://") + address))
                    .filter(endpoint -> endpoint.prefix().isEmpty());
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /**
     * The configured endpoints that lead to a member which is also in use at its own address. Such an endpoint may be a
     * load balancer, whose next connection leads to a node with other keys.
     */
    private Set<Endpoint> fallbacks() {
        Set<Endpoint> fallbacks = new HashSet<>();
        for (Endpoint endpoint : configured) {
            Optional.ofNullable(held.get(endpoint))
                    .flatMap(ranges -> endpointAt(ranges.address()))
                    .filter(own -> findsMembers && !own.equals(endpoint) && held.containsKey(own))
                    .ifPresent(own -> fallbacks.add(endpoint));
        }
        return fallbacks;
    }
}

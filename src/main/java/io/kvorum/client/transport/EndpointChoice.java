package io.kvorum.client.transport;

import io.kvorum.client.KvClientOptions;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.failover.Endpoints;
import io.kvorum.client.failover.KeyRouting;
import io.kvorum.client.failover.MemberDiscovery;
import io.kvorum.client.protocol.KvRequest;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** The endpoints that each kind of call tries, best first. Thread-safe, except where a method says otherwise. */
public final class EndpointChoice {
    /**
     * A call tries discovered members only among this many best endpoints. It divides its timeout among its endpoints, so
     * with all members of a large cluster no attempt would have time to succeed.
     */
    private static final int BEST = 3;

    private final KvClientOptions options;
    private final Endpoints endpoints;
    private final MemberDiscovery discovery;
    private final ReplicaRuns runs;

    /** Whether calls may go to another endpoint than the first. */
    private final boolean spreads;

    private final boolean routesKeys;

    EndpointChoice(KvClientOptions options, Endpoints endpoints, MemberDiscovery discovery, ReplicaRuns runs) {
        this.options = options;
        this.endpoints = endpoints;
        this.discovery = discovery;
        this.runs = runs;
        this.spreads = options.discover()
                || (options.routeByKey() && endpoints.configured().size() > 1);
        this.routesKeys = spreads && options.routeByKey();
    }

    boolean routesKeys() {
        return routesKeys;
    }

    /** For a call that prefers the configured order. */
    List<Endpoint> inOrder() {
        keepDiscovering();
        return limited(endpoints.inOrder());
    }

    /** Counts as use of the client, for which it keeps following the members. */
    public void keepDiscovering() {
        if (options.discover()) {
            discovery.refreshIfDue();
        }
    }

    /** For a list or the watch of a prefix, which any node serves equally well. */
    public List<Endpoint> anyNode() {
        return spreads
                ? limited(endpoints.nearestFirst(
                        discovery.routing().shuffled(ThreadLocalRandom.current().nextInt())))
                : inOrder();
    }

    /** For a watch or long poll of a key. Those of one key meet at one node, which follows the key once for all. */
    public List<Endpoint> following(String key) {
        return spreads ? limited(endpoints.nearestFirst(discovery.routing().preferredBy(key))) : inOrder();
    }

    /** For a batch whose keys all have the same {@linkplain #preferredFor preferred endpoint} as this one. */
    public List<Endpoint> replicasFirst(String key) {
        return limited(endpoints.inOrder(discovery.routing().preferredBy(key)));
    }

    /** The first of {@link #replicasFirst} while all endpoints are healthy. */
    public Endpoint preferredFor(String key) {
        return discovery.routing().firstPreferredBy(key);
    }

    /** Completes once {@link #preferredFor} rests on the responses of all nodes. */
    public Future<KeyRouting> learnedRouting() {
        return discovery.learnedRouting();
    }

    /** For a read or write of one key. */
    List<Endpoint> byKey(KvRequest request) {
        if (!routesKeys) {
            return inOrder();
        }
        // With one connection, all calls for a key must use the same endpoint to stay in order.
        if (options.connections() > 1 && request.needsRound()) {
            return limited(endpoints.inOrder(discovery.routing().preferredForRound(request.key())));
        }
        KeyRouting routing = discovery.routing();
        return limited(
                suitsAnyReplica(request)
                        ? endpoints.nearestFirst(routing.preferredBy(request.key(), fartherFor(request)))
                        : endpoints.inOrder(routing.preferredBy(request.key())));
    }

    /** Whether the client routes the key's rounds to this endpoint, and knows it to be the node at which they queue. */
    boolean isHome(Endpoint endpoint, String key) {
        return routesKeys && discovery.routing().isHome(endpoint, key);
    }

    /**
     * For a call that fits into a batch. With one connection, calls take effect in the order in which they were made, so
     * a read must then stay behind the writes to its key instead of joining a {@linkplain ReplicaRuns run}. Confined to the
     * context of the outboxes.
     */
    List<Endpoint> inBatches(KvRequest request, Outboxes outboxes) {
        return routesKeys && (suitsAnyReplica(request) || runs.followsInsert(request)) && outboxes.expectBatches()
                ? limited(endpoints.nearestFirst(
                        discovery.routing().preferredInRun(request.key(), runs.next(request), fartherFor(request))))
                : byKey(request);
    }

    /** Writes ignore small distances. Those of clients in different zones would otherwise compete for a busy key. */
    private Set<Endpoint> fartherFor(KvRequest request) {
        return request.operation().isWrite() ? Set.of() : endpoints.fartherForReads();
    }

    private boolean suitsAnyReplica(KvRequest request) {
        return options.connections() > 1 && runs.takes(request);
    }

    /** Keeps the {@link #BEST} endpoints and all configured ones, so that discovery takes no endpoint away from a call. */
    private List<Endpoint> limited(List<Endpoint> order) {
        if (!options.discover() || order.size() <= BEST) {
            return order;
        }
        List<Endpoint> limited = new ArrayList<>(order.subList(0, BEST));
        order.stream().skip(BEST).filter(endpoints.configured()::contains).forEach(limited::add);
        return limited;
    }
}

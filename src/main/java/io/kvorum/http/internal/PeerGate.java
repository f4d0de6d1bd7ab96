package io.kvorum.http.internal;

import io.kvorum.bus.CoordinatorMessages.CatchUp;
import io.kvorum.bus.CoordinatorMessages.CheckCluster;
import io.kvorum.bus.CoordinatorMessages.Hear;
import io.kvorum.bus.CoordinatorMessages.HearLevels;
import io.kvorum.bus.NodeBus;
import io.kvorum.cluster.Applicant;
import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.PeerIdentity;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.config.BuildVersion;
import io.kvorum.config.ClusterConfig;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.PublishedState;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.RingMembers;
import io.kvorum.version.Level;
import io.kvorum.version.WholeNumber;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The receiving side of the headers that every call between nodes carries: the caller's cluster, its topology and its
 * timeout. The gate checks them, and adds this node's own state to every response, including failures. Used on one
 * event loop.
 */
public final class PeerGate {
    private static final CharSequence CLUSTER = HttpHeaders.createOptimized(InternalHeaders.CLUSTER);
    private static final CharSequence CLUSTER_ID = HttpHeaders.createOptimized(ClusterId.HEADER);
    private static final CharSequence PLACEMENT = HttpHeaders.createOptimized(InternalHeaders.PLACEMENT);
    private static final CharSequence EPOCH = HttpHeaders.createOptimized(InternalHeaders.EPOCH);
    private static final CharSequence TOPOLOGY = HttpHeaders.createOptimized(InternalHeaders.TOPOLOGY);
    private static final CharSequence NODE = HttpHeaders.createOptimized(InternalHeaders.NODE);
    private static final CharSequence RECEIVER = HttpHeaders.createOptimized(InternalHeaders.RECEIVER);
    private static final CharSequence ADDRESS = HttpHeaders.createOptimized(InternalHeaders.ADDRESS);
    private static final CharSequence INCARNATION = HttpHeaders.createOptimized(InternalHeaders.INCARNATION);
    private static final CharSequence KNOWS = HttpHeaders.createOptimized(InternalHeaders.KNOWS);
    private static final CharSequence LEVEL = HttpHeaders.createOptimized(InternalHeaders.LEVEL);
    private static final CharSequence DEADLINE = HttpHeaders.createOptimized(InternalHeaders.DEADLINE);

    private static final Future<Void> DONE = Future.succeededFuture();

    private final NodeBus bus;
    private final Supplier<KvorumConfig> currentConfig;
    private final String node;
    private final String cluster;
    /** The configured peers and join address. */
    private final ClusterConfig clusterConfig;

    private final Placement configuredPlacement;
    /** Whether {@code quorum.n} was set explicitly. */
    private final boolean isNGiven;

    private final long defaultTimeoutMillis;
    private final long maxTimeoutMillis;
    private final PublishedState published;
    private final String version = BuildVersion.read();
    /** The topology that was last put in a response, kept to cache its header values; null until the node has one. */
    private Topology cachedTopology;

    private String cachedEpoch = "";

    /** The cluster id in {@link #cachedTopology}; null if it has none. */
    private String clusterId;

    /** The last level header that passed the check, cached because callers usually all send the same one. */
    private String acceptedLevels;
    /**
     * The last placement header that agreed with this node's, cached together with the layout that it was compared
     * with.
     */
    private String acceptedPlacement;

    private Layout acceptedForLayout;

    /**
     * Creates the gate.
     *
     * @param currentConfig the configuration, whose {@code conflicts} a new node may still adopt from its cluster
     */
    public PeerGate(NodeBus bus, Supplier<KvorumConfig> currentConfig, PublishedState published) {
        KvorumConfig config = currentConfig.get();
        this.currentConfig = currentConfig;
        this.bus = bus;
        this.node = config.node().id();
        this.cluster = config.cluster().name();
        this.clusterConfig = config.cluster();
        this.configuredPlacement = config.placement();
        this.isNGiven = config.quorum().isNGiven();
        this.published = published;
        this.defaultTimeoutMillis = config.quorum().peerTimeoutMs();
        this.maxTimeoutMillis = config.quorum().maxTimeoutMs();
    }

    /**
     * Checks the headers of a call. A handler calls this first.
     *
     * @param clusterNameRequired whether the caller must name its cluster, which an operator who inspects a node need not do
     * @return the call's deadline on the monotonic clock
     * @throws KvorumException FOREIGN_CLUSTER, WRONG_NODE, INVALID_REQUEST, DEADLINE_EXPIRED or NOT_READY
     */
    long accept(Exchange exchange, boolean clusterNameRequired) {
        handshake(exchange, clusterNameRequired);
        if (!hasCluster()) {
            throw notReady();
        }
        long deadline = exchange.deadlineNanos(timeoutMillis(exchange.header(DEADLINE)));
        checkDeadline(exchange, deadline);
        return deadline;
    }

    private void handshake(Exchange exchange, boolean clusterNameRequired) {
        exchange.putHeader(NODE, node);
        addTopologyHeaders(exchange);
        requireCluster(exchange, clusterNameRequired);
        requireReceiver(exchange);
        requireLevelInUse(exchange);
        addIncarnationHeaders(exchange);
    }

    /** Whether the call comes from a node that is looking for its cluster. Such a call carries no incarnation. */
    static boolean isSeedProbe(Exchange exchange) {
        return exchange.header(NODE) != null && exchange.header(INCARNATION) == null;
    }

    /** Checks the headers of a seed probe, and adds those that the caller needs to join or found a cluster. */
    void acceptSeedProbe(Exchange exchange) {
        handshake(exchange, false);
        if (hasCluster() || config().isConflictsGiven()) {
            exchange.putHeader(InternalHeaders.CONFLICTS, config().conflicts().configName());
        }
        if (hasCluster()) {
            return;
        }
        String caller = exchange.header(NODE);
        if (clusterConfig.join() == null
                && clusterConfig.peers().stream().noneMatch(peer -> peer.id().equals(caller))) {
            exchange.putHeader(
                    InternalHeaders.FOUNDERS,
                    Integer.toString(clusterConfig.peers().size() + 1));
        }
    }

    /** The configuration in force, which is final once a call has passed {@link #accept}. */
    KvorumConfig config() {
        return currentConfig.get();
    }

    /** Whether this node may send the formats of the given level. */
    boolean uses(Level level) {
        Levels own = published.levels();
        return own != null && own.own().uses() >= level.number();
    }

    /** Whether the caller's release compares clocks, a feature that came with the level {@link Level#PROMISE_FLOOR}. */
    boolean comparesClocks(Exchange exchange) {
        return SpokenLevels.parse(exchange.header(LEVEL)).build() >= Level.PROMISE_FLOOR.number();
    }

    /** Adds the current topology to the response headers. */
    @SuppressWarnings("ReferenceEquality") // a changed topology is a new object, and comparing contents would be costly
    void addTopologyHeaders(Exchange exchange) {
        Topology current = published.topology();
        if (current != cachedTopology) {
            cachedTopology = current;
            cachedEpoch = Long.toString(current.epoch());
            clusterId = ClusterId.of(current).orElse(null);
        }
        if (cachedTopology != null) {
            exchange.putHeader(EPOCH, cachedEpoch);
            exchange.putHeader(TOPOLOGY, cachedTopology.digest());
        }
        if (clusterId != null) {
            exchange.putHeader(CLUSTER_ID, clusterId);
        }
    }

    /** This node's incarnation, available once a call has passed {@link #accept}. */
    String incarnation() {
        return published.incarnations().ownText();
    }

    /** Whether this node belongs to a cluster, according to the topology that it last put in a response. */
    boolean hasCluster() {
        return cachedTopology != null && !cachedTopology.equals(Topology.NONE);
    }

    /**
     * Adds this node's incarnation to the response, and the caller's incarnation as this node knew it before the call.
     * The caller needs to learn what this node remembered, not what the call has just announced. While this node is
     * looking for its cluster, it reveals its incarnation only to callers with its own id. Such a caller is either this
     * node itself, or a duplicate that must not run.
     */
    private void addIncarnationHeaders(Exchange exchange) {
        Incarnations incarnations = published.incarnations();
        String caller = exchange.header(NODE);
        if (incarnations == null || caller == null) {
            return;
        }
        // A new node reports its levels too, because the founders of a cluster start at the level that they all
        // support.
        exchange.putHeader(LEVEL, published.levels().ownText());
        if (!(hasCluster() || caller.equals(node))) {
            return;
        }
        exchange.putHeader(INCARNATION, incarnations.ownText());
        String knownIncarnation = incarnations.knownText(caller);
        if (knownIncarnation != null) {
            exchange.putHeader(KNOWS, knownIncarnation);
        }
    }

    /**
     * Refuses a node of another cluster on a route that is also open to operators, who name no cluster.
     *
     * @throws KvorumException FOREIGN_CLUSTER
     */
    public void requireSameCluster(Exchange exchange) {
        requireCluster(exchange, false);
    }

    /**
     * Refuses a node that asks to become a member and would not understand the others.
     *
     * @throws KvorumException FOREIGN_CLUSTER, or NOT_READY while this node starts
     */
    public void requireLevelOfNewcomer(Exchange exchange) {
        Levels own = published.levels();
        if (own == null || exchange.header(NODE) == null) {
            return;
        }
        Topology members = published.topology();
        if (members == null) {
            throw notReady();
        }
        requireLevel(exchange, own.requiredOfNewcomers(members.memberIds()));
    }

    private KvorumException notReady() {
        return new KvorumException(FailureCode.NOT_READY, "Node " + node + " is still starting or joining a cluster");
    }

    /**
     * Refuses a node whose level is too low. It would not understand the response, and its own calls would announce an
     * older member list.
     */
    private void requireLevelInUse(Exchange exchange) {
        Levels own = published.levels();
        String callerLevels = exchange.header(LEVEL);
        boolean accepted =
                own == null || own.own().uses() == 1 || (callerLevels != null && callerLevels.equals(acceptedLevels));
        if (!accepted && exchange.header(NODE) != null) {
            requireLevel(exchange, own.own().uses());
            acceptedLevels = callerLevels;
        }
    }

    /**
     * Refuses a caller below the given level. The error code is one that the released build also knows, which then
     * treats this node as part of another cluster and shows the detail.
     */
    private void requireLevel(Exchange exchange, int min) {
        SpokenLevels callerLevels = SpokenLevels.parse(exchange.header(LEVEL));
        if (callerLevels.speaks() < min) {
            throw new KvorumException(
                    FailureCode.FOREIGN_CLUSTER,
                    callerLevels.tooLittle(exchange.header(NODE), min, version),
                    Map.of("level", min));
        }
    }

    private void requireCluster(Exchange exchange, boolean clusterNameRequired) {
        String named = exchange.header(CLUSTER);
        if (named == null ? clusterNameRequired : !named.equals(cluster)) {
            throw named == null
                    ? new KvorumException(
                            FailureCode.INVALID_REQUEST,
                            "The header " + InternalHeaders.CLUSTER + " is missing; it must name the sender's cluster")
                    : new KvorumException(
                            FailureCode.FOREIGN_CLUSTER,
                            "Cluster name mismatch: " + node + " belongs to \"" + cluster
                                    + "\", but the request was for \"" + named + "\"",
                            Map.of("cluster", cluster));
        }
        String theirs = exchange.header(PLACEMENT);
        if (theirs != null && !isCompatiblePlacement(theirs, exchange)) {
            throw new KvorumException(
                    FailureCode.FOREIGN_CLUSTER,
                    describeMismatch(theirs, exchange.header(NODE)),
                    Map.of("cluster", cluster));
        }
    }

    /** The placement that currently assigns replicas to this node's keys. */
    Placement placement() {
        Layout layout = published.layout();
        return layout == null ? configuredPlacement : layout.ring().placement();
    }

    /** Like {@link Placement#rangesOf}, but without building a ring if these are the current members. */
    KeyRanges rangesOf(String replica, RingMembers members) {
        Layout layout = published.layout();
        return layout != null && layout.ring().members().equals(members)
                ? layout.ring().rangesOf(replica)
                : placement().rangesOf(replica, members);
    }

    /**
     * Whether a caller's placement is compatible with this node's. Once a move has set N, the member list carries it.
     * Until then nodes must agree on N, except for a joining node that adopts the cluster's.
     */
    @SuppressWarnings("ReferenceEquality") // a changed layout is a new object, and comparing contents would be costly
    private boolean isCompatiblePlacement(String theirs, Exchange exchange) {
        Topology members = published.topology();
        Layout layout = published.layout();
        if (layout == acceptedForLayout && theirs.equals(acceptedPlacement)) {
            return true;
        }
        Placement own = placement();
        if (theirs.equals(own.toString()) || theirs.equals(own.vnodesText())) {
            acceptedPlacement = theirs;
            acceptedForLayout = layout;
            return true;
        }
        if (!theirs.endsWith("," + own.vnodesText())) {
            return false;
        }
        if (members == null || members.equals(Topology.NONE) || members.layout().quorum() != null) {
            // Either the member list carries N, or this node has no cluster yet and reveals nothing but that fact.
            return true;
        }
        Applicant applicant = Applicant.parse(exchange.header(InternalHeaders.APPLICANT));
        return applicant != null
                && advertisesN(members)
                && (!applicant.isNExplicit() || applicant.raisesReplicationFactor(members, own.n(), isNGiven));
    }

    /**
     * Whether joining nodes may adopt this node's N. They would use majorities for W and R, which might not intersect
     * other quorums.
     */
    private boolean advertisesN(Topology members) {
        Levels own = published.levels();
        Layout layout = published.layout();
        if (own == null
                || layout == null
                || !layout.spec().equals(QuorumSpec.majoritiesOf(layout.spec().n()))) {
            return false;
        }
        // A lone member that has just started is about to use the level that it supports.
        int level =
                members.members().size() == 1 ? own.own().speaks() : own.own().uses();
        return level >= Level.PROMISE_FLOOR.number();
    }

    /** Adds this node's placement to the response, so that a joining node can adopt its N. */
    void addPlacementHeader(Exchange exchange) {
        if (advertisesN(published.topology())) {
            exchange.putHeader(PLACEMENT, placement().toString());
        }
    }

    /**
     * Describes a placement mismatch. The text is usually read in the other node's log, so it names both nodes, and
     * says which one can be changed if this node knows.
     */
    private String describeMismatch(String theirs, String callerOrNull) {
        String caller = callerOrNull == null ? "the sender" : callerOrNull;
        String placement = placement().toString();
        Topology members = published.topology();
        boolean alone = members != null && members.members().size() == 1;
        boolean isNew = members != null && callerOrNull != null && !members.isMember(callerOrNull);
        return "Replication settings differ: " + node + " has " + placement + ", but " + caller + " has " + theirs
                + ". quorum.n and cluster.vnodes must be the same on all nodes. "
                + (alone
                        ? "The cluster has only one member so far, so you can restart " + node + " with \""
                                + flags(theirs) + "\" and then restart " + caller
                                + ". Use the same flags whenever you start " + node
                        : isNew
                                ? "Restart " + caller + " with \"" + flags(placement) + "\""
                                : "Reconfigure and restart the node that differs from the rest of the cluster");
    }

    private static String flags(String placement) {
        return placement
                .replace("vnodes=", "--set cluster.vnodes=")
                .replace("n=", "--n ")
                .replace(",", " ");
    }

    /**
     * Refuses a call meant for another node. This must precede the exchange of incarnations, because what the sender
     * knows of the other node would make this node believe that it had lost its data. The topology in the response
     * tells the sender where both nodes are now.
     */
    private void requireReceiver(Exchange exchange) {
        String receiver = exchange.header(RECEIVER);
        if (receiver != null && !receiver.equals(node)) {
            throw new KvorumException(
                    FailureCode.WRONG_NODE,
                    "A request for " + receiver + " reached " + node
                            + " instead, because the calling node used an outdated address. It should learn the new"
                            + " address automatically. If this persists, correct cluster.peers on the calling node",
                    Map.of("node", node));
        }
    }

    private long timeoutMillis(String header) {
        return header == null
                ? defaultTimeoutMillis
                : Math.min(maxTimeoutMillis, number(InternalHeaders.DEADLINE, header));
    }

    /** @throws KvorumException DEADLINE_EXPIRED if the caller no longer waits for the response */
    static void checkDeadline(Exchange exchange, long deadlineNanos) {
        if (exchange.remainingMillis(deadlineNanos) <= 0) {
            throw new KvorumException(FailureCode.DEADLINE_EXPIRED, "The request timed out before processing began");
        }
    }

    /**
     * Completes when this node has learned the caller's incarnations and topology; at once if the two nodes already
     * agree.
     */
    Future<Void> syncWithCaller(Exchange exchange, long deadlineNanos) {
        Future<Void> observed = observeCaller(exchange, deadlineNanos);
        return observed.succeeded()
                ? syncTopology(exchange, deadlineNanos)
                : observed.compose(done -> syncTopology(exchange, deadlineNanos));
    }

    /**
     * Completes when this node has recorded the incarnations that the caller announces. Await it before every response,
     * because the response carries this node's incarnation and overwrites what the caller remembered of it.
     * Fails if the caller belongs to another cluster with the same name.
     */
    Future<Void> observeCaller(Exchange exchange, long deadlineNanos) {
        String caller = exchange.header(NODE);
        String incarnation = exchange.header(INCARNATION);
        Incarnations incarnations = published.incarnations();
        if (caller == null || incarnation == null || incarnations == null) {
            return DONE;
        }
        if (clusterId == null || !clusterId.equals(exchange.header(CLUSTER_ID))) {
            PeerIdentity peer = InternalHeaders.identity(exchange::header, exchange.header(ADDRESS));
            if (peer.needsCheck(cachedTopology, incarnations)) {
                checkAddress(peer.address());
                return bus.ask(
                                new CheckCluster(peer, exchange.header(RECEIVER) != null),
                                exchange.busTimeoutMillis(deadlineNanos))
                        .compose(same -> recordIncarnations(exchange, caller, incarnation, deadlineNanos));
            }
        }
        return recordIncarnations(exchange, caller, incarnation, deadlineNanos);
    }

    private Future<Void> recordIncarnations(Exchange exchange, String caller, String incarnation, long deadlineNanos) {
        recordLevels(exchange, caller);
        if (published.incarnations().agree(caller, incarnation, exchange.header(KNOWS))) {
            return DONE;
        }
        Hear message = new Hear(caller, incarnation, exchange.header(KNOWS));
        return bus.ask(message, exchange.busTimeoutMillis(deadlineNanos));
    }

    /**
     * Passes the caller's levels to the coordinator without waiting. The levels of a caller with a different member
     * list are ignored for now, which is harmless because every call carries them.
     */
    private void recordLevels(Exchange exchange, String caller) {
        String callerLevels = exchange.header(LEVEL);
        String digest = exchange.header(TOPOLOGY);
        if (!published.levels().agree(caller, callerLevels)
                && cachedTopology.digest().equals(digest)) {
            bus.ask(new HearLevels(caller, callerLevels, digest), defaultTimeoutMillis);
        }
    }

    private Future<Void> syncTopology(Exchange exchange, long deadlineNanos) {
        String epoch = exchange.header(EPOCH);
        String digest = exchange.header(TOPOLOGY);
        if (epoch == null || digest == null || (digest.equals(cachedTopology.digest()) && epoch.equals(cachedEpoch))) {
            return DONE;
        }
        String address = exchange.header(ADDRESS);
        if (address == null) {
            return DONE;
        }
        CatchUp catchUp = new CatchUp(number(InternalHeaders.EPOCH, epoch), digest, checkAddress(address));
        return bus.ask(catchUp, exchange.busTimeoutMillis(deadlineNanos)).map(done -> {
            checkDeadline(exchange, deadlineNanos);
            return null;
        });
    }

    private static String checkAddress(String address) {
        try {
            return new Member("sender", address).address();
        } catch (IllegalArgumentException e) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "The header " + InternalHeaders.ADDRESS + " is invalid: " + e.getMessage());
        }
    }

    private static long number(String name, String text) {
        long number = WholeNumber.parse(text);
        if (number < 0) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "The header " + name + " must be a whole number, got \"" + text + "\"");
        }
        return number;
    }
}

package io.kvorum.testing;

import static io.kvorum.testing.Futures.await;

import io.kvorum.cluster.ClusterId;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.Node;
import io.kvorum.node.settings.NodeTimers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Runs a cluster of real nodes in the test's JVM. Each node has its own Vert.x instance, and serves HTTP on a free port. */
public final class TestNodes implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(40);
    private static final Duration FAST_FORWARD_STEP = Duration.ofMillis(400);

    private final Path directory;

    /** The clock that all nodes share, and that {@link #fastForwardUntil} advances. */
    private final SkippingClock clock = new SkippingClock();

    /** The port of each node by id. A stopped node keeps its port for a restart. */
    private final Map<String, Integer> ports = new ConcurrentSkipListMap<>();

    /** The running nodes by id. */
    private final Map<String, Node> nodes = new ConcurrentSkipListMap<>();

    private final Map<String, Vertx> vertxes = new ConcurrentSkipListMap<>();
    private List<String> timeoutSettings = List.of();
    private List<String> sharedSettings = List.of();
    private Function<String, List<String>> perNodeSettings = id -> List.of();

    /** By default these are faster than in production, to keep tests short. */
    private NodeTimers timers = new NodeTimers(100, 50, 400, 0, 4_000, clock);

    /** @param directory the data directory of all nodes */
    public TestNodes(Path directory) {
        this.directory = directory;
    }

    /** Replaces the shared settings for nodes that start from now on. See {@link Configs#of} for the syntax. */
    public TestNodes with(String... settings) {
        sharedSettings = List.of(settings);
        return this;
    }

    /** Sets a function from a node's id to its own settings, which override the shared ones. */
    public TestNodes withPerNode(Function<String, List<String>> settings) {
        perNodeSettings = settings;
        return this;
    }

    /** Raises the timeouts so that no request times out, even in a cold JVM on a busy machine. Other settings override these. */
    public TestNodes withLongTimeouts() {
        timeoutSettings = List.of("quorum.timeoutMs=20000", "quorum.peerTimeoutMs=20000");
        return this;
    }

    /** Uses the production timers, for tests that depend on them, such as those that stop nodes under load. */
    public TestNodes withDefaultTimers() {
        NodeTimers defaults = NodeTimers.DEFAULT;
        // Skip the warm-up, because all tests share this JVM's compiled code.
        timers = new NodeTimers(
                defaults.tickMillis(),
                defaults.farewellMillis(),
                defaults.peerStartupWaitMillis(),
                0,
                defaults.applicationStopMillis(),
                clock);
        return this;
    }

    /** Starts a cluster of {@code node1} to {@code node<count>}, and waits until it is connected and its topology is stable. */
    public void start(int count) {
        for (int i = 1; i <= count; i++) {
            ports.put("node" + i, freshPort());
        }
        List<Future<Node>> starting = new ArrayList<>();
        for (String id : ports.keySet()) {
            starting.add(launch(id, configOf(id), false));
        }
        starting.forEach(Futures::await);
        awaitConnected();
        // With a cluster secret, only nodes may read the member list.
        if (count > 1
                && sharedSettings.stream().noneMatch(setting -> setting.startsWith("access.clusterSecretFile="))) {
            awaitWithScaledTimeout().until(this::isTopologyStable);
        }
    }

    /**
     * Whether all members have published the cluster id and agree on the topology. They publish it some time after a new cluster's
     * level has risen, which would otherwise change the topology in the middle of a test.
     */
    private boolean isTopologyStable() {
        JsonObject first = topology("node1");
        List<String> clusterIds = first.getJsonArray("members").stream()
                .map(member -> ((JsonObject) member).getString(ClusterId.ATTRIBUTE))
                .distinct()
                .toList();
        return clusterIds.size() == 1
                && clusterIds.get(0) != null
                && nodes.keySet().stream().allMatch(id -> topology(id).equals(first));
    }

    /** Scales the timeout with the size of the cluster, because the nodes share this JVM's CPUs. */
    private ConditionFactory awaitWithScaledTimeout() {
        return Awaitility.await()
                .atMost(TIMEOUT.multipliedBy(Math.max(1, ports.size() / 2 - 1)))
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL);
    }

    /**
     * Waits for background work while the nodes' time runs about ten times faster, which also shortens their timeouts. After skipping
     * {@code maxSkipped}, time runs normally again, so that a slow machine can finish the work.
     */
    public void fastForwardUntil(Duration maxSkipped, Callable<Boolean> condition) {
        AtomicLong skips = new AtomicLong(maxSkipped.dividedBy(FAST_FORWARD_STEP));
        awaitWithScaledTimeout()
                .atMost(TIMEOUT.multipliedBy(2).plus(maxSkipped))
                .until(() -> {
                    boolean holds = condition.call();
                    if (!holds && skips.getAndDecrement() > 0) {
                        clock.skip(FAST_FORWARD_STEP.toMillis());
                    }
                    return holds;
                });
    }

    private JsonObject topology(String id) {
        return Http.get(url(id, "/internal/topology")).json();
    }

    /** Starts or restarts one node, and waits until all running members reach each other. */
    public void start(String id) {
        startWithoutAwaitingPeers(id);
        awaitConnected();
    }

    /** Starts new nodes concurrently. They list all other nodes as peers, but the running nodes do not list them. */
    public void add(String... ids) {
        for (String id : ids) {
            ports.put(id, freshPort());
        }
        List<Future<Node>> starting = new ArrayList<>();
        for (String id : ids) {
            starting.add(launch(id, configOf(id), false));
        }
        starting.forEach(Futures::await);
    }

    /** Starts a new node that joins through a seed node, and waits until it is a connected member. */
    public void join(String id, String seedNode) {
        await(joinAsync(id, seedNode));
        awaitMember(id);
        awaitConnected();
    }

    /** Waits until the node itself and all running members list it as a member. */
    public void awaitMember(String id) {
        awaitWithScaledTimeout()
                .until(() -> node(id).memberIds().contains(id)
                        && node(id).memberIds().stream()
                                .filter(nodes::containsKey)
                                .allMatch(member -> node(member).memberIds().contains(id)));
    }

    /** Starts a new node that joins through a seed node, which may be down. Does not wait. */
    public Future<Node> joinAsync(String id, String seedNode) {
        ports.put(id, freshPort());
        return rejoinAsync(id, seedNode);
    }

    /** Restarts a node with its join setting, and waits until all running members reach each other. */
    public void rejoin(String id, String seedNode) {
        rejoinWithoutAwaitingPeers(id, seedNode);
        awaitConnected();
    }

    /** Like {@link #rejoin}, but does not wait until the members reach each other. */
    public void rejoinWithoutAwaitingPeers(String id, String seedNode) {
        await(rejoinAsync(id, seedNode));
    }

    private Future<Node> rejoinAsync(String id, String seedNode) {
        return launch(id, configOf(id, "cluster.peers=", "cluster.join=" + address(seedNode)), false);
    }

    /** Starts a second node with the id of a running one, on its own port and data directory. Does not wait. */
    public Future<Node> startDuplicate(String id, Vertx vertx) {
        return Node.start(
                vertx, configOf(id, "http.port=" + freshPort(), "node.dataDir=" + directory.resolve("twin")), false);
    }

    /** Restarts a stopped node in salvage mode, as {@code --salvage} does. */
    public void salvage(String id) {
        await(launch(id, configOf(id), true));
        awaitConnected();
    }

    /** Like {@link #start(String)}, but does not wait until the members reach each other. */
    public void startWithoutAwaitingPeers(String id) {
        ports.computeIfAbsent(id, fresh -> freshPort());
        await(launch(id, configOf(id), false));
    }

    /** Waits until all running members reach each other. A peer that was down at the first probe is probed again within a second. */
    private void awaitConnected() {
        awaitWithScaledTimeout().until(() -> nodes.keySet().stream().allMatch(this::reachesAllRunningMembers));
    }

    private boolean reachesAllRunningMembers(String id) {
        return Http.get(url(id, "/cluster/nodes")).json().getJsonArray("nodes").stream()
                .map(JsonObject.class::cast)
                .filter(member -> nodes.containsKey(member.getString("id")))
                .allMatch(member -> member.getBoolean("reachable"));
    }

    /** Stops a node gracefully. */
    public void stop(String id) {
        await(nodes.remove(id).stop());
        await(vertxes.remove(id).close());
    }

    /** Assigns every node a new port. All nodes must be stopped. */
    public void reassignPorts() {
        ports.replaceAll((id, port) -> freshPort());
    }

    /** Swaps the ports of two stopped nodes in all later configurations. */
    public void swapPorts(String one, String other) {
        ports.put(one, ports.put(other, ports.get(one)));
    }

    public Node node(String id) {
        return nodes.get(id);
    }

    /** Returns the node's Vert.x instance. */
    public Vertx vertx(String id) {
        return vertxes.get(id);
    }

    public String url(String id, String path) {
        return "http://" + address(id) + path;
    }

    public String address(String id) {
        return "localhost:" + ports.get(id);
    }

    private KvorumConfig configOf(String id, String... overrides) {
        String peers = ports.keySet().stream()
                .filter(peer -> !peer.equals(id))
                .map(peer -> peer + "=" + address(peer))
                .collect(Collectors.joining(","));
        List<String> settings = new ArrayList<>(List.of(
                "node.id=" + id, "node.dataDir=" + directory, "http.port=" + ports.get(id), "cluster.peers=" + peers));
        settings.add(TestLoops.setting(id));
        settings.addAll(timeoutSettings);
        settings.addAll(sharedSettings);
        settings.addAll(perNodeSettings.apply(id));
        settings.addAll(List.of(overrides));
        return Configs.of(settings.toArray(String[]::new));
    }

    private Future<Node> launch(String id, KvorumConfig config, boolean salvage) {
        int loops = config.node().eventLoops();
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(loops));
        Vertx previous = vertxes.put(id, vertx);
        if (previous != null) {
            // A failed start left this instance behind.
            await(previous.close());
        }
        return Node.start(vertx, config, salvage, loops, timers).map(node -> {
            synchronized (nodes) {
                nodes.put(id, node);
            }
            return node;
        });
    }

    /** Returns a free port that is not reserved for a stopped node. */
    private int freshPort() {
        while (true) {
            int port = FreePorts.allocate(1).get(0);
            if (!ports.containsValue(port)) {
                return port;
            }
        }
    }

    @Override
    public void close() {
        await(Future.join(nodes.values().stream().map(Node::stop).toList()).otherwiseEmpty());
        nodes.clear();
        await(Future.join(vertxes.values().stream().map(Vertx::close).toList()));
        vertxes.clear();
    }
}

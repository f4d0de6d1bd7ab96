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

/** Whole nodes in this JVM, each with a Vert.x of its own, speaking real HTTP on free ports. Closed in a test's end. */
public final class TestNodes implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(40);
    private static final Duration SKIP = Duration.ofMillis(400);

    private final Path directory;
    private final SkippingClock clock = new SkippingClock();
    private final Map<String, Integer> ports = new ConcurrentSkipListMap<>();
    private final Map<String, Node> nodes = new ConcurrentSkipListMap<>();
    private final Map<String, Vertx> vertxes = new ConcurrentSkipListMap<>();
    private List<String> timeouts = List.of();
    private List<String> shared = List.of();
    private Function<String, List<String>> own = id -> List.of();
    private NodeTimers timers = new NodeTimers(100, 50, 400, 0, 4_000, clock);

    /** @param directory where all of them keep their data */
    public TestNodes(Path directory) {
        this.directory = directory;
    }

    /** Settings that all nodes started from now on share, as {@link Configs#of} takes them, and no earlier ones. */
    public TestNodes with(String... settings) {
        shared = List.of(settings);
        return this;
    }

    /** Settings that differ from node to node, by its id. They override the shared ones. */
    public TestNodes withOwn(Function<String, List<String>> settings) {
        own = settings;
        return this;
    }

    /** For tests in which no request should time out, even in a cold JVM on a busy machine. Other settings override these. */
    public TestNodes withLongTimeouts() {
        timeouts = List.of("quorum.timeoutMs=20000", "quorum.peerTimeoutMs=20000");
        return this;
    }

    /** For tests that stop nodes under load, or depend in another way on the timers of production. */
    public TestNodes withDefaultTimers() {
        NodeTimers usual = NodeTimers.DEFAULT;
        // No warm-up: the compiler of this JVM works for all tests.
        timers = new NodeTimers(
                usual.tickMillis(),
                usual.farewellMillis(),
                usual.peerStartupWaitMillis(),
                0,
                usual.applicationStopMillis(),
                clock);
        return this;
    }

    /** Starts nodes {@code node1..node<count>} that know each other. */
    public void start(int count) {
        for (int i = 1; i <= count; i++) {
            ports.put("node" + i, freshPort());
        }
        List<Future<Node>> starting = new ArrayList<>();
        for (String id : ports.keySet()) {
            starting.add(launch(id, configOf(id), false));
        }
        starting.forEach(Futures::await);
        awaitContact();
        if (count > 1 && !shared.contains("cluster.maxLevel=1")) {
            patiently().until(this::membersRest);
        }
    }

    /** When a new cluster's level has risen, each member describes itself. That changes the member list at some moment. */
    private boolean membersRest() {
        JsonObject first = topology("node1");
        List<String> clusterIds = first.getJsonArray("members").stream()
                .map(member -> ((JsonObject) member).getString(ClusterId.ATTRIBUTE))
                .distinct()
                .toList();
        return clusterIds.size() == 1
                && clusterIds.get(0) != null
                && nodes.keySet().stream().allMatch(id -> topology(id).equals(first));
    }

    /** Nodes share the processors of this JVM, so a large cluster takes longer. */
    private ConditionFactory patiently() {
        return Awaitility.await()
                .atMost(PATIENCE.multipliedBy(Math.max(1, ports.size() / 2 - 1)))
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL);
    }

    /**
     * Waits for background work while the nodes' time runs about ten times faster, which also shortens their timeouts. After skipping
     * {@code maxSkipped}, time runs normally again, so that a slow machine can finish the work.
     */
    public void fastForwardUntil(Duration maxSkipped, Callable<Boolean> condition) {
        AtomicLong skips = new AtomicLong(maxSkipped.dividedBy(SKIP));
        patiently().atMost(PATIENCE.multipliedBy(2).plus(maxSkipped)).until(() -> {
            boolean holds = condition.call();
            if (!holds && skips.getAndDecrement() > 0) {
                clock.skip(SKIP.toMillis());
            }
            return holds;
        });
    }

    private JsonObject topology(String id) {
        return Http.get(url(id, "/internal/topology")).json();
    }

    /** Starts a node again that was stopped, or for the first time alone. */
    public void start(String id) {
        startUnmet(id);
        awaitContact();
    }

    /** Starts new nodes at the same moment that know all others, whom nobody has told of them. */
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

    /** Starts a node that asks a member to take it in, and waits until it is one. */
    public void join(String id, String through) {
        await(joining(id, through));
        awaitMember(id);
        awaitContact();
    }

    /** Waits until all members that run take the node for one of them, and so does the node itself. */
    public void awaitMember(String id) {
        patiently()
                .until(() -> node(id).memberIds().contains(id)
                        && node(id).memberIds().stream()
                                .filter(nodes::containsKey)
                                .allMatch(member -> node(member).memberIds().contains(id)));
    }

    /** Begins to start a node that asks a member, which may be down, to take it in. */
    public Future<Node> joining(String id, String through) {
        ports.put(id, freshPort());
        return rejoining(id, through);
    }

    /** Starts a node again with the same request to join. */
    public void rejoin(String id, String through) {
        rejoinUnmet(id, through);
        awaitContact();
    }

    /** The same, without a wait until it and the others reach each other. */
    public void rejoinUnmet(String id, String through) {
        await(rejoining(id, through));
    }

    private Future<Node> rejoining(String id, String through) {
        return launch(id, configOf(id, "cluster.peers=", "cluster.join=" + address(through)), false);
    }

    /** Begins to start another process under the id of a node that runs: at an address and on a disk of its own. */
    public Future<Node> startTwin(String id, Vertx vertx) {
        return Node.start(
                vertx, configOf(id, "http.port=" + freshPort(), "node.dataDir=" + directory.resolve("twin")), false);
    }

    /** Starts a node that was stopped with {@code --salvage}. */
    public void salvage(String id) {
        await(launch(id, configOf(id), true));
        awaitContact();
    }

    /** Starts a node and does not wait until it and the others reach each other. */
    public void startUnmet(String id) {
        ports.computeIfAbsent(id, fresh -> freshPort());
        await(launch(id, configOf(id), false));
    }

    /** Nodes that were not up when another one looked are looked at again within a second; tests begin after that. */
    private void awaitContact() {
        patiently().until(() -> nodes.keySet().stream().allMatch(this::reachesAllThatRun));
    }

    private boolean reachesAllThatRun(String id) {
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

    /** All nodes, which are stopped, get other addresses. */
    public void moveAll() {
        ports.replaceAll((id, port) -> freshPort());
    }

    /** Two nodes that are stopped get each other's address in all configurations from now on. */
    public void changePlaces(String one, String other) {
        ports.put(one, ports.put(other, ports.get(one)));
    }

    public Node node(String id) {
        return nodes.get(id);
    }

    /** The Vert.x that the node lives in, with one event loop. */
    public Vertx vertx(String id) {
        return vertxes.get(id);
    }

    public String url(String id, String path) {
        return "http://" + address(id) + path;
    }

    public String address(String id) {
        return "localhost:" + ports.get(id);
    }

    private KvorumConfig configOf(String id, String... more) {
        String peers = ports.keySet().stream()
                .filter(peer -> !peer.equals(id))
                .map(peer -> peer + "=" + address(peer))
                .collect(Collectors.joining(","));
        List<String> settings = new ArrayList<>(List.of(
                "node.id=" + id, "node.dataDir=" + directory, "http.port=" + ports.get(id), "cluster.peers=" + peers));
        settings.add(TestLoops.setting(id));
        settings.addAll(timeouts);
        settings.addAll(shared);
        settings.addAll(own.apply(id));
        settings.addAll(List.of(more));
        return Configs.of(settings.toArray(String[]::new));
    }

    private Future<Node> launch(String id, KvorumConfig config, boolean salvage) {
        int loops = config.node().eventLoops();
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(loops));
        Vertx left = vertxes.put(id, vertx);
        if (left != null) {
            // By a start that failed.
            await(left.close());
        }
        return Node.start(vertx, config, salvage, loops, timers).map(node -> {
            synchronized (nodes) {
                nodes.put(id, node);
            }
            return node;
        });
    }

    /** Free, and not that of a node that is stopped. */
    private int freshPort() {
        while (true) {
            int port = FreePorts.some(1).get(0);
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

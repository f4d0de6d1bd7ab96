package io.kvorum.sim.mistakes;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.ConfigLoader;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.RepairMode;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.wal.WalFormat;
import io.kvorum.version.ConflictPolicy;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A simulated cluster with its {@link Application}, and the actions that an operator can take on it. Sites come in pairs, production and
 * staging, which can reach each other and have the same cluster name and node ids, so that tests can mix them up.
 *
 * <p>Nodes are identified by number, so 1 is node1, and the parameter {@code at} is the node that receives a request. Requests advance
 * virtual time, and return a completed future.
 */
final class Site {
    static final int MACHINES = 5;

    private static final long MILLI = 1_000_000;
    private static final long STEP_MILLIS = 100;
    private static final int AWAIT_TIMEOUT_SECONDS = 120;

    final SimCluster cluster;
    final Application application;
    private final String name;
    private Site neighbour;

    private Site(String name, SimCluster cluster, Tuning tuning, long seed) {
        this.name = name;
        this.cluster = cluster;
        this.application = new Application(name, cluster, new Random(seed));
        cluster.tune(tuning);
        for (int number = 1; number <= MACHINES; number++) {
            configure(number);
        }
    }

    /** Creates a site and its {@link #neighbour}, without starting their nodes. Both purge tombstones within about a minute. */
    static Site create(int founders, int n, ConflictPolicy policy, long seed, Tuning tuning, Consumer<String> log) {
        SimSettings settings = new SimSettings(
                founders,
                MACHINES - founders,
                QuorumSpec.majoritiesOf(n),
                policy,
                RepairMode.ASYNC,
                8,
                100_000,
                64,
                1_000,
                8,
                30_000,
                500,
                1,
                0,
                0,
                0,
                SimSettings.SHORT_KEEP_SECONDS,
                0);
        SimCluster cluster = new SimCluster(settings, Collections.nCopies(MACHINES, SimBuild.TODAY), seed, log);
        Site site = new Site("production", cluster, tuning, seed);
        site.neighbour = new Site("staging", cluster.addNeighbour(~seed), tuning, ~seed);
        site.neighbour.neighbour = site;
        return site;
    }

    /** Creates both sites with a fixed seed and no tuning, and bootstraps the first. */
    static Site running(int founders, int n, ConflictPolicy policy) {
        return create(
                        founders,
                        n,
                        policy,
                        1,
                        Tuning.NONE,
                        Boolean.getBoolean("script.log") ? System.out::println : null)
                .bootstrap();
    }

    /** Starts the founders, and writes a few keys. */
    Site bootstrap() {
        start(IntStream.rangeClosed(1, cluster.settings().nodes()).toArray());
        application.createKeys();
        return this;
    }

    Site neighbour() {
        return neighbour;
    }

    SimNode node(int number) {
        return cluster.nodes().get(number - 1);
    }

    String address(int number) {
        return name + number + ":7000";
    }

    /**
     * Resets the node's settings for its next start. By default, founders list each other as peers, and the other nodes join node1.
     *
     * @param changes overrides of the form {@code path=value}; a path alone omits that setting
     */
    void configure(int number, String... changes) {
        Map<String, String> flags = new TreeMap<>();
        cluster.settings().config(number - 1).forEach(section -> {
            if (section.getValue() instanceof JsonObject settings) {
                settings.forEach(one -> flags.put(
                        section.getKey() + "." + one.getKey(), one.getValue().toString()));
            } else {
                flags.put(section.getKey(), section.getValue().toString());
            }
        });
        flags.keySet().removeAll(List.of("cluster.peers", "cluster.join"));
        flags.put("http.advertised", address(number));
        if (Arrays.stream(changes)
                .noneMatch(change -> change.startsWith("cluster.peers") || change.startsWith("cluster.join"))) {
            boolean isFounder = number <= cluster.settings().nodes();
            flags.put(isFounder ? "cluster.peers" : "cluster.join", isFounder ? peersOf(number) : address(1));
        }
        for (String change : changes) {
            String[] parts = change.split("=", 2);
            flags.compute(parts[0], (path, usual) -> parts.length == 1 ? null : parts[1]);
        }
        node(number).configure(ConfigLoader.load(Optional.empty(), Map.of(), flags));
        cluster.changeAddress(node(number), flags.get("http.advertised"));
    }

    /** Returns a founder's default {@code cluster.peers}. */
    String peersOf(int number) {
        return IntStream.rangeClosed(1, cluster.settings().nodes())
                .filter(peer -> peer != number)
                .mapToObj(peer -> node(peer).id() + "=" + address(peer))
                .collect(Collectors.joining(","));
    }

    /** Starts the nodes, and waits until they are members and the cluster is stable. */
    void start(int... numbers) {
        Arrays.stream(numbers).forEach(number -> node(number).start());
        await(
                AWAIT_TIMEOUT_SECONDS,
                "the start of " + Arrays.toString(numbers),
                () -> Arrays.stream(numbers).allMatch(number -> members().contains(number)) && isStable());
    }

    /** Cuts the power of the nodes, and keeps them down. */
    void crash(int... numbers) {
        for (int number : numbers) {
            node(number).disableAutoRestart();
            node(number).losePower();
        }
    }

    /** Crashes the node if it is running, and starts it with these changes (see {@link #configure}). It does not wait for the start. */
    void reboot(int number, String... changes) {
        crash(number);
        configure(number, changes);
        node(number).start();
    }

    /** Damages one file of a node that is down. */
    void damage(int number, String file, FileDamage damage, Random random) {
        Map<String, byte[]> files = node(number).copyFiles();
        files.compute(file, (same, content) -> damage.apply(Objects.requireNonNull(content, file), random));
        node(number).replaceFiles(files);
    }

    /** The name of the node's newest log segment. */
    String lastSegment(int number) {
        return Collections.max(
                node(number).disk().files().keySet(), Comparator.comparingLong(WalFormat::segmentNumber));
    }

    /** Lets the application probe the cluster for a few seconds. */
    void probe() {
        for (int millis : new int[] {100, 900, 3_000}) {
            advance(millis);
            application.probe();
        }
        advance(SimSettings.TIMEOUT_MILLIS);
    }

    /** Waits until the cluster is stable, and checks all keys and the counter. */
    void verify() {
        awaitStable(AWAIT_TIMEOUT_SECONDS);
        application.verify();
        application.incrementCounter();
        cluster.history().verify();
    }

    /** Whether the node has ever detected that it lost data. */
    boolean hasLostData(int number) {
        return node(number)
                        .process()
                        .coordinator()
                        .members()
                        .incarnationMonitor()
                        .incarnations()
                        .own()
                        .generation()
                > 1;
    }

    /** Reboots a node that must refuse to start, and returns its error message. */
    String rebootExpectingRefusal(int number, String... changes) {
        reboot(number, changes);
        await(30, "the refusal of node" + number, () -> !node(number).isRunning());
        crash(number);
        return node(number).startFailure().getMessage();
    }

    /** Returns the members in node1's topology. */
    List<Integer> members() {
        return IntStream.rangeClosed(1, MACHINES)
                .filter(number -> topology(1).isMember(node(number).id()))
                .boxed()
                .toList();
    }

    /** Returns the node's topology, or {@link Topology#NONE} if it is down or has none yet. */
    Topology topology(int at) {
        return node(at).isUp() && node(at).process().topology() != null
                ? node(at).process().topology()
                : Topology.NONE;
    }

    /** Whether all members agree on a topology without pending changes, hold their ranges, and reach each other. */
    private boolean isStable() {
        Topology topology = topology(1);
        return ClusterId.of(topology).isPresent()
                && topology.joining().isEmpty()
                && !topology.layout().isMoving()
                && topology.members().size() == members().size()
                && members().stream()
                        .allMatch(at -> topology(at).equals(topology)
                                && !topology.attributesOf(node(at).id()).isEmpty()
                                && !node(at).process().isReceiving()
                                && node(at).process().coordinator().peers().allAnswer());
    }

    void awaitStable(int seconds) {
        await(seconds, "the members to serve", this::isStable);
    }

    Future<CoordinatorMessages.ClusterView> join(int at, int target, String address) {
        return request(at, new CoordinatorMessages.Join(new Member("node" + target, address)));
    }

    Future<CoordinatorMessages.ClusterView> leave(int at, int target, boolean force) {
        return request(at, new CoordinatorMessages.Leave("node" + target, force));
    }

    /** Removes a member as {@code cluster leave --wait} does, without stopping or wiping it. */
    void remove(int target) {
        leave(1, target, true);
        await(
                AWAIT_TIMEOUT_SECONDS,
                "the handover",
                () -> !members().contains(target)
                        && !topology(1).mayStillHandOver(node(target).id())
                        && isStable());
    }

    /** Deletes some keys, and waits until all members have purged them. A removed node that is down delays that by five minutes. */
    void deleteAndPurge() {
        List<String> deleted = application.deleteSome();
        await(600, "the purge", () -> members().stream()
                .allMatch(at -> deleted.stream().allMatch(key -> node(at).storedRecord(key) == null)));
    }

    <A> Future<A> request(int at, BusMessage<A> message) {
        Future<A> response = node(at).process().request(message, 5 * SimSettings.TIMEOUT_MILLIS);
        await(AWAIT_TIMEOUT_SECONDS, "an answer", response::isComplete);
        return response;
    }

    /** Advances virtual time, and throws if either cluster has violated an invariant. */
    void advance(long millis) {
        for (long left = millis; left > 0; left -= STEP_MILLIS) {
            cluster.time().advance(Math.min(left, STEP_MILLIS) * MILLI);
            requireNotMerged();
        }
        cluster.history().verify();
        neighbour.cluster.history().verify();
    }

    /** Fails as soon as the clusters merge, because nodes with the same id would then fight over their address forever. */
    private void requireNotMerged() {
        if (!Collections.disjoint(clusterIds(), neighbour.clusterIds())) {
            throw new Violation(Promise.NO_VALUE_OUT_OF_NOWHERE, "The two clusters have merged");
        }
    }

    private List<String> clusterIds() {
        return IntStream.rangeClosed(1, MACHINES)
                .boxed()
                .flatMap(at -> ClusterId.of(topology(at)).stream())
                .toList();
    }

    void await(int seconds, String description, BooleanSupplier condition) {
        for (long waited = 0; !condition.getAsBoolean(); waited += STEP_MILLIS) {
            if (waited > seconds * 1_000L) {
                throw new Violation(
                        Promise.SERVES_AGAIN,
                        name + " waited " + seconds + " s for " + description + ", with " + topology(1));
            }
            advance(STEP_MILLIS);
        }
    }
}

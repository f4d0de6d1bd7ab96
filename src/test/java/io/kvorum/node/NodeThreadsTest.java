package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.node.meters.ClusterMeters;
import io.kvorum.peer.PeerSettings;
import io.kvorum.peer.Peers;
import io.kvorum.peer.Wire;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.Scope;
import io.kvorum.replication.digest.Differences;
import io.kvorum.replication.members.IncarnationMonitor;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.repair.AntiEntropy;
import io.kvorum.replication.repair.HintedHandoff;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.Placement;
import io.kvorum.testing.ManualReplicas;
import io.kvorum.testing.NoOpLevelPorts;
import io.kvorum.testing.RecordedEvents;
import io.kvorum.testing.RecordedTasks;
import io.kvorum.testing.Rings;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.TestNodes;
import io.kvorum.testing.Threads;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node is stopped and looked at by threads that are none of its own. */
@Tag("medium")
class NodeThreadsTest {
    private static final int ROUNDS = 3_000;
    private static final int PEERS = 6;

    @Test
    void a_node_that_many_threads_stop_at_once_stops_once(@TempDir Path directory) throws InterruptedException {
        try (TestNodes nodes = new TestNodes(directory)) {
            nodes.start(1);
            Node node = nodes.node("node1");
            Queue<Future<Void>> stops = new ConcurrentLinkedQueue<>();
            Threads.runConcurrently(8, number -> stops.add(node.stop()));
            Future<Void> first = stops.element();
            assertThat(stops).hasSize(8).allMatch(stop -> stop == first);
            await(first);
        }
    }

    /** A gauge whose source fails shows no number, and that is what a map shows that changes while it is walked. */
    @Test
    void every_scrape_shows_a_number_while_members_come_and_go_and_records_wait() throws InterruptedException {
        Cluster cluster = new Cluster();
        AtomicBoolean done = new AtomicBoolean();
        Threads.runConcurrently(2, number -> {
            if (number == 0) {
                for (int round = 0; round < ROUNDS; round++) {
                    cluster.change(round);
                }
                done.set(true);
            } else {
                double epoch = 0;
                while (!done.get()) {
                    cluster.requireNumbers();
                    double now = cluster.value("kvorum.topology.epoch");
                    assertThat(now).isGreaterThanOrEqualTo(epoch);
                    epoch = now;
                }
            }
        });
        assertThat(cluster.value("kvorum.topology.epoch"))
                .isEqualTo((double) cluster.membership.topology().epoch());
    }

    /** What a coordinator consists of and shows, without the rest of its node. */
    private static final class Cluster {
        private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
        private final VirtualTime time = new VirtualTime();
        private final Record record = Versions.first("key", "node1@a", 1_000, "value");
        private final Membership membership;
        private final AntiEntropy antiEntropy;
        private final HintedHandoff hintedHandoff;
        // Gauges hold their sources weakly.
        private final Peers peers;

        Cluster() {
            Topology initial = Topology.initial(List.of(new Member("node0", "127.0.0.1:1")));
            SeededEntropy entropy = new SeededEntropy(1);
            ReadGate readGate = new ReadGate("node0");
            membership = new Membership(initial, Rings.DEFAULT_QUORUM, 1, topology -> Future.succeededFuture());
            IncarnationMonitor incarnationMonitor = new IncarnationMonitor(
                    "node0",
                    initial,
                    Incarnations.of(Incarnation.first(entropy)),
                    QuorumSpec.majoritiesOf(1),
                    new NoStore(),
                    entropy,
                    readGate,
                    incarnation -> {});
            peers = new Peers(
                    call -> Promise.<Wire.Reply>promise().future(),
                    new PeerSettings(
                            "node0", "127.0.0.1:1", "kvorum", new Placement(3, 150), 1_000, 10, 10_000, () -> 1 << 20),
                    membership,
                    incarnationMonitor,
                    NoOpLevelPorts.monitor("node0", initial),
                    time.clock(),
                    Runnable::run,
                    entropy);
            membership.addListener(peers);
            ReplicationSettings settings = new ReplicationSettings(
                    "node0", ConflictPolicy.LWW, RepairMode.ASYNC, 1_000, 10, () -> Long.MAX_VALUE, Retention.FOR_EVER);
            ReplicationPorts ports =
                    new ReplicationPorts(new ManualReplicas(), time.clock(), time.scheduler(), new RecordedEvents());
            RecordWalk nothing = (wanted, cursor) -> Future.succeededFuture(new RecordWalk.Page(List.of(), null));
            antiEntropy = new AntiEntropy(
                    new BackgroundContext(settings, ports, new RecordedTasks(), new Scope(time.scheduler())),
                    nothing,
                    new Differences.Ports(
                            settings.self(),
                            (node, buckets) -> Future.failedFuture("not asked"),
                            (node, request) -> Future.failedFuture("not asked"),
                            settings.busy().sections()),
                    membership::ring);
            membership.addListener(antiEntropy);
            hintedHandoff = new HintedHandoff(
                    settings, ports, node -> true, new Backoff(100, 1_000, () -> 0), antiEntropy::missed);
            ClusterMeters.register(
                    registry,
                    peers,
                    peers::waiting,
                    membership,
                    NoOpLevelPorts.monitor("node0", initial),
                    hintedHandoff,
                    antiEntropy);
        }

        /** On the coordinator's thread. */
        void change(int round) {
            String node = "node" + (1 + round % PEERS);
            if (membership.topology().isMember(node)) {
                membership.leave(node);
                hintedHandoff.forget(node);
            } else {
                membership.join(new Member(node, "127.0.0.1:" + (1_000 + round % PEERS)));
                hintedHandoff.add(node, record);
            }
        }

        void requireNumbers() {
            for (Gauge gauge : registry.find("kvorum.peer.waiting").gauges()) {
                assertThat(gauge.value()).isZero();
            }
            for (Gauge gauge : registry.find("kvorum.peer.reachable").gauges()) {
                assertThat(gauge.value()).isBetween(0.0, 1.0);
            }
            for (Gauge gauge : registry.find("kvorum.redelivery.waiting").gauges()) {
                assertThat(gauge.value()).isBetween(0.0, 1.0);
            }
            for (Gauge gauge : registry.find("kvorum.antientropy.due").gauges()) {
                assertThat(gauge.value()).isBetween(0.0, 1.0);
            }
        }

        double value(String gauge) {
            return registry.get(gauge).gauge().value();
        }
    }

    /** Keeps no lives. */
    private static final class NoStore implements IncarnationMonitor.Store {
        @Override
        public Future<Void> save(Incarnations changed) {
            return Future.succeededFuture();
        }

        @Override
        public Future<Void> saveLoss() {
            return Future.succeededFuture();
        }

        @Override
        public void publish(Incarnations inForce) {
            // Nobody asks for them.
        }

        @Override
        public void heardOfStart(String node) {
            // Nobody compares anything.
        }
    }
}

package io.kvorum.sim.repair;

import static io.kvorum.testing.Futures.assertSucceeded;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.node.storage.ScanLimits;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.replication.repair.AntiEntropy;
import io.kvorum.ring.Ring;
import io.kvorum.ring.Sections;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks how much anti-entropy scans after a restart, in clusters with more nodes than replicas. All keys lie in sections that a token
 * divides, and about half of the nodes use the disk engine.
 */
@Tag("long")
class RestartScansTest {
    private static final int KEYS_PER_NODE = 40;
    private static final long TICK_MILLIS = 20_000;
    private static final int HALF_ON_DISK = 50;

    private SimCluster cluster;
    private Ring ring;
    private List<Record> records;

    @Test
    void only_diverged_replicas_scan_among_12_nodes() {
        assertOnlyDivergedReplicasScan(12);
    }

    @Test
    void only_diverged_replicas_scan_among_48_nodes() {
        assertOnlyDivergedReplicasScan(48);
    }

    @Test
    @Tag("full")
    void only_diverged_replicas_scan_among_100_nodes() {
        assertOnlyDivergedReplicasScan(100);
    }

    private void assertOnlyDivergedReplicasScan(int nodes) {
        bootstrap(nodes);
        long digestCalls = cluster.calls("digests");

        assertThat(scansAfterRestart(cluster.node("node1"))).isZero();

        assertThat(cluster.calls("digests")).isGreaterThan(digestCalls);
        assertThat(cluster.nodes()).allMatch(node -> antiEntropy(node).comparedRecords() == 0);
        repairMissedWrite();
    }

    private void repairMissedWrite() {
        Record old = heldBy(cluster.node("node1")).get(0);
        Record missed = Versions.after(old, "planted@b", now(), "new");
        List<SimNode> replicas =
                ring.replicas(old.key()).nodes().stream().map(cluster::node).toList();
        replicas.stream()
                .filter(node -> !node.id().equals("node1"))
                .forEach(node -> requestOrFail(node, new StorageMessages.Receive(List.of(missed))));

        assertThat(scansAfterRestart(cluster.node("node1"))).isPositive();

        assertThat(replicas).hasSize(3).allMatch(node -> missed.equals(node.storedRecord(old.key())));
    }

    private void bootstrap(int nodes) {
        // With siblings the nodes elect no voters, which would take most of the time in a large cluster.
        JsonObject extraConfig =
                JsonObject.of("cluster", JsonObject.of("vnodes", nodes > 12 ? 1 : 8), "conflicts", "siblings");
        cluster =
                new SimCluster(SimSettings.of(nodes), extraConfig, Collections.nCopies(nodes, SimBuild.TODAY), 1, null);
        cluster.tune(new Tuning(BusyThresholds.DEFAULT, 0, Tuning.AMPLE_MEMORY, HALF_ON_DISK, ScanLimits.DEFAULT)
                .asIfLarge());
        cluster.setTickMillis(TICK_MILLIS);
        cluster.nodes().forEach(SimNode::start);
        await("the founding", () -> cluster.nodes().stream()
                .allMatch(node -> serves(node) && node.process().level() == SimBuild.HIGHEST));
        ring = requestOrFail(cluster.node("node1"), new CoordinatorMessages.GetCluster())
                .ring();
        Set<Integer> divided = ring.tokens().stream()
                .map(token -> Sections.at(token.position()))
                .collect(Collectors.toSet());
        records = IntStream.range(0, 1_000_000)
                .mapToObj(i -> "key" + i)
                .filter(key -> divided.contains(Sections.of(key)))
                .limit((long) KEYS_PER_NODE * nodes)
                .map(key -> Versions.first(key, "planted@a", now(), "old"))
                .toList();
        cluster.nodes().forEach(node -> requestOrFail(node, new StorageMessages.Receive(heldBy(node))));
        awaitAntiEntropy();
    }

    private long now() {
        return cluster.node("node1").clock().wallMillis();
    }

    private List<Record> heldBy(SimNode node) {
        return records.stream()
                .filter(record -> ring.replicas(record.key()).contains(node.id()))
                .toList();
    }

    private long scansAfterRestart(SimNode node) {
        long before = cluster.calls("bucket-digests");
        node.kill();
        node.start();
        await("the restart", () -> serves(node));
        awaitAntiEntropy();
        return cluster.calls("bucket-digests") - before;
    }

    private void awaitAntiEntropy() {
        await("the comparisons", () -> cluster.nodes().stream()
                .map(RestartScansTest::antiEntropy)
                .allMatch(antiEntropy -> ring.nodes().stream().noneMatch(antiEntropy::isDue)));
    }

    private static AntiEntropy antiEntropy(SimNode node) {
        return node.process().coordinator().repair().antiEntropy();
    }

    private static boolean serves(SimNode node) {
        return node.isUp()
                && node.process().coordinator() != null
                && !node.process().isReceiving();
    }

    /** Checks only once a second, because a check of all nodes after every event would cost more than the events. */
    private void await(String description, BooleanSupplier condition) {
        for (int second = 0; !condition.getAsBoolean(); second++) {
            assertThat(second).as("seconds until " + description).isLessThan(120);
            cluster.time().advance(SECONDS.toNanos(1));
        }
        cluster.history().verify();
    }

    private <A> A requestOrFail(SimNode node, BusMessage<A> message) {
        Promise<A> response = Promise.promise();
        node.receive(
                message, SimSettings.TIMEOUT_MILLIS, done -> done.onComplete(response), () -> response.fail("reset"));
        Future<A> result = response.future();
        cluster.time().runUntil(result::isComplete, SECONDS.toNanos(10));
        return assertSucceeded(result);
    }
}

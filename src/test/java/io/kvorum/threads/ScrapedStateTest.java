package io.kvorum.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.PeerHealth;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.repair.HintedHandoff;
import io.kvorum.testing.ManualReplicas;
import io.kvorum.testing.RecordedEvents;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Threads;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The coordinator's loop changes these while scrapes of the metrics, on other threads, look at them. */
class ScrapedStateTest {
    private static final int ROUNDS = 200_000;

    @Test
    @Tag("long")
    void a_peer_that_went_down_is_seen_by_other_threads() throws InterruptedException {
        PeerHealth health = new PeerHealth(new Backoff(100, 1_000, () -> 0));
        Threads.assertVisible(
                () -> {
                    while (health.reachable()) {}
                },
                () -> health.failed(0));
    }

    @Test
    @Tag("long")
    void a_topology_that_took_force_is_seen_by_other_threads() throws InterruptedException {
        Topology initial = Topology.initial(List.of(new Member("node1", "127.0.0.1:1")));
        Membership membership = new Membership(initial, Rings.DEFAULT_QUORUM, 1, topology -> Future.succeededFuture());
        long before = initial.epoch();
        Threads.assertVisible(
                () -> {
                    while (membership.topology().epoch() == before) {}
                },
                () -> membership.join(new Member("node2", "127.0.0.1:2")));
    }

    @Test
    void a_record_that_takes_anothers_place_is_never_seen_missing() throws InterruptedException {
        VirtualTime time = new VirtualTime();
        HintedHandoff hintedHandoff = new HintedHandoff(
                new ReplicationSettings(
                        "node1",
                        ConflictPolicy.LWW,
                        RepairMode.ASYNC,
                        1_000,
                        10,
                        () -> Long.MAX_VALUE,
                        Retention.FOR_EVER),
                new ReplicationPorts(new ManualReplicas(), time.clock(), time.scheduler(), new RecordedEvents()),
                node -> true,
                new Backoff(100, 1_000, () -> 0),
                node -> {});
        Record record = Versions.first("key", "node1@a", 1_000, "value");
        hintedHandoff.add("node2", record);
        AtomicBoolean done = new AtomicBoolean();
        Threads.runConcurrently(2, number -> {
            if (number == 0) {
                for (int round = 0; round < ROUNDS; round++) {
                    hintedHandoff.add("node2", record);
                }
                done.set(true);
            } else {
                while (!done.get()) {
                    assertThat(hintedHandoff.waiting("node2")).isEqualTo(1);
                }
            }
        });
    }
}

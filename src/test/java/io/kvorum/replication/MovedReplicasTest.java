package io.kvorum.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Backoff;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.repair.HintedHandoff;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.ring.Ring;
import io.kvorum.testing.ManualReplicas;
import io.kvorum.testing.NoPaxos;
import io.kvorum.testing.RecordedEvents;
import io.kvorum.testing.Requests;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A key whose replicas are node1, node2, node3 becomes one of node4, node1, node2 while a request is under way. */
class MovedReplicasTest {
    private final Ring before = Rings.of(1, List.of("node1", "node2", "node3"), Ring.DEFAULT_VNODES);
    private final Ring after = Rings.of(2, List.of("node1", "node2", "node3", "node4"), Ring.DEFAULT_VNODES);
    private final String key = key();
    private final VirtualTime time = new VirtualTime();
    private final ManualReplicas replicas = new ManualReplicas();
    private Ring ring = before;
    private HintedHandoff hintedHandoff;
    private final Coordinator coordinator = coordinator();

    private String key() {
        for (int i = 0; i < 10_000; i++) {
            String candidate = "key-" + i;
            if (before.preferenceList(candidate, 3).nodes().equals(List.of("node1", "node2", "node3"))
                    && after.preferenceList(candidate, 3).nodes().equals(List.of("node4", "node1", "node2"))) {
                return candidate;
            }
        }
        throw new AssertionError("No key moves as wanted");
    }

    private Coordinator coordinator() {
        ReplicationPorts ports = new ReplicationPorts(replicas, time.clock(), time.scheduler(), new RecordedEvents());
        ReplicationSettings settings = new ReplicationSettings(
                "node1", ConflictPolicy.LWW, RepairMode.ASYNC, 1_000, 100, () -> Long.MAX_VALUE, Retention.FOR_EVER);
        hintedHandoff =
                new HintedHandoff(settings, ports, after.nodes()::contains, new Backoff(100, 800, () -> 0), node -> {});
        return new Coordinator(
                settings,
                ports,
                () -> new Layout(ring, Rings.DEFAULT_QUORUM),
                hintedHandoff,
                new NoPaxos(),
                new LargeReads(settings.readBytes()));
    }

    private Future<WriteAnswer> write() {
        return coordinator.write(Requests.write(key, Value.text("v"), null, null, time.deadlineAfter(2_000), false));
    }

    @Test
    void write_acked_by_enough_of_the_new_replicas_is_acked_at_once() {
        Future<WriteAnswer> write = write();
        ring = after;
        replicas.completeLocalSync();
        replicas.ack("node2");
        assertThat(write.result().quorumResult().nodes()).containsExactly("node1", "node2");
    }

    @Test
    void write_acked_by_a_replica_that_is_none_any_more_waits_for_a_new_one() {
        Future<WriteAnswer> write = write();
        ring = after;
        replicas.completeLocalSync();
        replicas.ack("node3");
        assertThat(write.isComplete()).isFalse();
        replicas.ack("node4");
        assertThat(write.result().quorumResult().nodes()).containsExactly("node4", "node1");
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void write_that_this_nodes_full_disk_refuses_after_the_change_is_kept_for_it() {
        Future<WriteAnswer> write = write();
        ring = after;
        replicas.ack("node2");
        replicas.ack("node3");
        replicas.failStore("node1", FailureCode.DISK_FULL);
        replicas.ack("node4");
        assertThat(write.result().quorumResult().nodes()).containsExactly("node4", "node2");
        assertThat(hintedHandoff.waiting("node1")).isEqualTo(1);
    }

    @Test
    void write_that_the_new_replicas_do_not_take_is_unknown() {
        Future<WriteAnswer> write = write();
        ring = after;
        replicas.completeLocalSync();
        replicas.ack("node3");
        replicas.failStore("node4", FailureCode.UNAVAILABLE);
        replicas.failStore("node2", FailureCode.UNAVAILABLE);
        assertThat(CoordinatorFixture.failure(write)).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
    }

    @Test
    void read_answered_by_old_replicas_asks_the_new_ones() {
        Record record = Versions.first(key, "node4@1", 1, "v");
        Future<ReadAnswer> read = coordinator.read(Requests.read(key, null, time.deadlineAfter(2_000)));
        ring = after;
        replicas.completeFetch("node1", null);
        replicas.completeFetch("node2", null);
        assertThat(read.isComplete()).isFalse();
        replicas.completeFetch("node1", null);
        replicas.failFetch("node4", FailureCode.NOT_READY);
        replicas.completeFetch("node2", record);
        assertThat(Versions.text(read.result().versioned())).isEqualTo("v");
    }
}

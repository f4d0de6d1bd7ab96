package io.kvorum.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.WriteAnswer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which peers a busy coordinator calls. */
class WriteFanOutTest {
    private final CoordinatorFixture node = CoordinatorFixture.of(3, 2, 2);

    /** The test forgets the copies of these writes, so they stay under way until their deadline. */
    @BeforeEach
    void keepBusy() {
        node.replicas.completeLocalSync();
        for (int i = 1; i < BusyThresholds.DEFAULT.writes(); i++) {
            node.write();
        }
        assertThat(node.replicas.stores()).hasSize(2 * (BusyThresholds.DEFAULT.writes() - 1));
        node.replicas.stores().clear();
    }

    private List<Future<WriteAnswer>> writeInOneTurn(int count) {
        List<Future<WriteAnswer>> writes =
                Stream.generate(node::write).limit(count).toList();
        node.time.runDue();
        return writes;
    }

    @Test
    void the_peers_take_turns_and_each_call_brings_the_copies_that_waited() {
        writeInOneTurn(2);
        assertThat(node.replicas.storedAt()).containsExactly("node2", "node2");

        writeInOneTurn(1);

        assertThat(node.replicas.storedAt()).containsExactly("node2", "node2", "node3", "node3", "node3");
        assertThat(node.replicas.stores())
                .extracting(call -> call.payload().versioned().last().dot().counter() - BusyThresholds.DEFAULT.writes())
                .containsExactly(0L, 1L, 0L, 1L, 2L);
    }

    @Test
    void the_third_copy_follows_the_answer_although_no_further_write_comes() {
        Future<WriteAnswer> write = writeInOneTurn(1).get(0);
        node.replicas.ack("node2");
        assertThat(write.result().quorumResult().nodes()).containsExactly("node1", "node2");

        node.time.advance(DeferredCalls.MIN_WAIT_MILLIS);

        assertThat(node.replicas.storedAt()).containsExactly("node2", "node3");
    }

    @Test
    void a_deferred_copy_is_under_way_no_longer_than_any_other() {
        long deadline = node.time.deadlineAfter(CoordinatorFixture.PEER_TIMEOUT);
        writeInOneTurn(1);
        node.time.advance(DeferredCalls.MIN_WAIT_MILLIS);

        assertThat(node.replicas.stores())
                .extracting(call -> call.deadlineNanos())
                .containsExactly(deadline, deadline);
    }

    @Test
    void a_deferred_copy_that_fails_gets_a_hint() {
        writeInOneTurn(1);
        node.replicas.ack("node2");
        node.time.advance(DeferredCalls.MIN_WAIT_MILLIS);

        node.replicas.failStore("node3", FailureCode.UNAVAILABLE);

        assertThat(node.hintedHandoff.waiting("node3")).isOne();
    }

    @Test
    void a_frozen_peer_holds_up_a_write_only_until_the_deferred_copy_leaves() {
        node.replicas.ackImmediately("node3");
        Future<WriteAnswer> write = writeInOneTurn(1).get(0);
        assertThat(write.isComplete()).isFalse();

        node.time.advance(DeferredCalls.MIN_WAIT_MILLIS);

        assertThat(write.result().quorumResult().nodes()).containsExactly("node1", "node3");
    }

    @Test
    void a_refusal_sends_the_deferred_copy_at_once() {
        node.replicas.ackImmediately("node3");
        Future<WriteAnswer> write = writeInOneTurn(1).get(0);

        node.replicas.failStore("node2", FailureCode.DISK_FULL);

        assertThat(write.succeeded()).isTrue();
    }

    @Test
    void no_copy_is_deferred_after_a_refusal_that_came_at_once() {
        node.replicas.failImmediately("node2", FailureCode.OVERLOADED);
        node.replicas.ackImmediately("node3");

        assertThat(writeInOneTurn(2)).allMatch(Future::succeeded);
    }

    @Test
    void no_write_relies_on_a_peer_that_is_much_slower_than_the_other() {
        writeInOneTurn(1);
        writeInOneTurn(1);
        node.time.advance(1);
        node.replicas.ack("node3");
        node.time.advance(2);
        node.replicas.ack("node2");
        node.replicas.ackImmediately("node3");

        for (int turn = 0; turn < 4; turn++) {
            assertThat(writeInOneTurn(2)).allMatch(Future::succeeded);
        }
    }

    private void letBothPeersTake30Millis() {
        writeInOneTurn(1);
        writeInOneTurn(1);
        node.time.advance(30);
        node.replicas.ack("node2");
        node.replicas.ack("node3");
        node.replicas.stores().clear();
    }

    @Test
    void a_write_with_little_time_defers_nothing() {
        letBothPeersTake30Millis();

        node.coordinator.write(node.request(null, 80, false));

        assertThat(node.replicas.storedAt()).containsExactly("node2", "node3");
    }

    @Test
    void a_copy_waits_twice_as_long_as_its_peer_usually_takes() {
        letBothPeersTake30Millis();

        writeInOneTurn(1);
        node.time.advance(59);
        assertThat(node.replicas.storedAt()).containsExactly("node2");
        node.time.advance(1);

        assertThat(node.replicas.storedAt()).containsExactly("node2", "node3");
    }

    @Test
    void writes_that_need_one_replica_or_all_defer_nothing() {
        node.write(QuorumLevel.ONE);
        assertThat(node.replicas.storedAt()).containsExactly("node2", "node3");

        node.write(QuorumLevel.ALL);
        assertThat(node.replicas.storedAt()).containsExactly("node2", "node3", "node2", "node3");
    }

    @Test
    void no_replica_is_spare_during_a_move_or_when_the_chosen_peer_is_down() {
        WriteFanOut copies = new WriteFanOut(
                node.settings,
                new ReplicationPorts(node.replicas, node.time.clock(), node.time.scheduler(), node.events));
        for (int i = 0; i < BusyThresholds.DEFAULT.writes(); i++) {
            copies.trackInFlight(Promise.promise().future());
        }
        Quorum quorum = new Quorum(List.of("node1", "node2", "node3"), 2);
        assertThat(copies.chooseDeferrable(quorum)).containsExactly("node3");
        assertThat(copies.chooseDeferrable(new Quorum(quorum.replicas(), 2, quorum)))
                .isEmpty();

        node.time.runDue();
        node.replicas.markDown("node2");

        assertThat(copies.chooseDeferrable(quorum)).isEmpty();
    }

    @Test
    void a_coordinator_whose_writes_have_ended_defers_nothing() {
        node.time.advance(CoordinatorFixture.DEADLINE);

        writeInOneTurn(1);

        assertThat(node.replicas.storedAt()).containsExactly("node2", "node3");
    }
}

package io.kvorum.sim.moves;

import static io.kvorum.sim.moves.MoveClient.IF_ABSENT;
import static io.kvorum.sim.moves.MoveClient.LINEARIZABLE;
import static io.kvorum.sim.moves.MoveClient.WRITTEN;
import static io.kvorum.sim.moves.MoveScript.ids;
import static io.kvorum.sim.moves.MoveScript.partitionAround;
import static io.kvorum.sim.moves.MoveScript.quorum;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.replication.PeerSuspicion;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.sim.moves.MoveScript.Stage;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.WriteId;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests that overlap with a move, in most tests from members 1, 2, 3 to 3, 4, 5. */
@Tag("long")
class MoveRequestSchedulesTest {
    private static final String KEY = "key";

    private final MoveScript script = MoveScript.of(3);
    private final MoveClient client = script.client();

    private void stopBeforeTheSwitch() {
        script.requestMoveTo(3, 4, 5);
        script.copyButHoldSwitch();
    }

    /**
     * Node 3 gets the switch elected, and informs 4 and 5. Nodes 1 and 2 are partitioned before they learn the result,
     * and cannot hold an election of their own.
     */
    private void switchUnknownTo1And2() {
        stopBeforeTheSwitch();
        script.drop("[12]>. prepare|[12]>[345] .*|[345]>[12] (?!prepare|elect).*");
        script.hold("");
        script.await("the switch", () -> IntStream.of(3, 4, 5)
                .allMatch(at -> script.node(at).canVote() && script.topology(at).isMember("node5")));
        assertThat(script.topology(1).layout().isMoving()).isTrue();
    }

    @Test
    void forwarded_write_with_an_id_keeps_waiting_for_a_replica_that_leaves() {
        script.requestMoveTo(1, 2, 3, 4);
        script.awaitMembers(1, 2, 3, 4);
        String key = script.findKey(1, replicas -> replicas.get(0).equals("node4") && !replicas.contains("node1"));
        WriteId id = new WriteId(HybridTimestamp.ofMillis(script.nowMillis()), "client");
        script.hold("1>4 coordinate");
        Future<WriteAnswer> write = client.write(1, key, "v", IF_ABSENT.with(RequestFields.ID, id));
        script.requestMoveTo(1, 2, 3);
        script.await("the switch", () -> !script.topology(1).isNode("node4"));
        script.advance(2 * PeerSuspicion.RECHECK_MILLIS);

        assertThat(write.isComplete()).as("%s", write).isFalse();
    }

    @Test
    void write_needs_its_quorum_of_the_next_replicas() {
        stopBeforeTheSwitch();
        script.drop(".>[45] replicate");

        assertThat(client.put(1, KEY, "v")).startsWith("outcome_unknown");
    }

    @Test
    void write_needs_its_quorum_of_the_current_replicas() {
        stopBeforeTheSwitch();
        script.drop(".>[12] replicate");

        assertThat(client.put(3, KEY, "v")).startsWith("outcome_unknown");
    }

    @Test
    void read_and_list_during_the_copy_see_what_only_current_replicas_hold() {
        script.injectWrite(KEY, "v", 1, 2);
        script.injectWrite("listed", "v", 1, 2);
        script.hold(".* transfer|.>[12] (fetch|keys)");
        script.requestMoveTo(3, 4, 5);
        script.advanceTo(Stage.COPYING);
        script.advance(10);
        Future<String> read = client.read(4, KEY, RequestOptions.NONE);
        Future<String> list = client.list(5, "listed");
        script.advance(100);
        script.release();

        assertThat(script.awaitOutcome(read)).isEqualTo("v");
        assertThat(script.awaitOutcome(list)).isEqualTo("listed");
    }

    @Test
    void node_that_missed_the_switch_serves_no_stale_read() {
        script.injectWrite(KEY, "old", 1, 2, 3);
        switchUnknownTo1And2();
        assertThat(client.put(4, KEY, "new")).isEqualTo(WRITTEN);

        assertThat(client.get(1, KEY)).startsWith("read_quorum_unavailable");
    }

    @Test
    void node_that_missed_the_switch_serves_no_stale_list() {
        switchUnknownTo1And2();
        assertThat(client.put(4, KEY, "new")).isEqualTo(WRITTEN);

        assertThat(client.keys(1)).startsWith("read_quorum_unavailable");
    }

    @Test
    void both_sides_of_a_switch_cannot_win_one_lock() {
        switchUnknownTo1And2();
        assertThat(client.put(4, KEY, "first", IF_ABSENT)).isEqualTo(WRITTEN);

        assertThat(client.put(1, KEY, "second", IF_ABSENT)).startsWith("voters_unavailable");
        script.drop("");
        script.awaitMembers(3, 4, 5);
        assertThat(client.get(5, KEY, LINEARIZABLE)).isEqualTo("first");
    }

    @Test
    void linearizable_read_needs_a_majority_of_the_next_replicas() {
        stopBeforeTheSwitch();
        script.drop(".>[45] look");

        assertThat(client.get(1, KEY, LINEARIZABLE)).startsWith("voters_unavailable");
    }

    @Test
    void prepare_needs_a_majority_of_the_next_replicas() {
        stopBeforeTheSwitch();
        script.drop(".>[45] reserve");

        assertThat(client.put(1, KEY, "v", IF_ABSENT)).startsWith("voters_unavailable");
        assertThat(script.holders(KEY, "v", 1, 2, 3, 4, 5)).isEmpty();
    }

    @Test
    void accept_needs_a_majority_of_the_next_replicas() {
        stopBeforeTheSwitch();
        script.drop(".>[45] accept");

        assertThat(client.put(1, KEY, "v", IF_ABSENT)).startsWith("outcome_unknown");
    }

    /**
     * Node 3 leaves, and is paused while nodes 1 and 2 are replaced. Those keep their stale data. Returns a key that
     * node 3 reads from them first.
     */
    private String pauseNode3ThroughMove() {
        script.requestMoveTo(1, 2, 4);
        script.awaitMembers(1, 2, 4);
        script.await(
                "the switch at node 3", () -> script.topology(3).memberIds().equals(ids(1, 2, 4)));
        String key = script.findKey(3, ids(1, 2, 4)::equals);
        script.injectWrite(key, "old", 1, 2, 4);
        script.advance(1_000);
        script.node(3).pause();
        script.requestMoveTo(4, 5, 6);
        script.awaitMembers(4, 5, 6);
        script.drop(".>4 (replicate|fetch|keys)");
        return key;
    }

    @Test
    void coordinator_that_was_paused_through_a_move_retries_its_read() {
        String key = pauseNode3ThroughMove();
        assertThat(client.put(5, key, "new")).isEqualTo(WRITTEN);
        Future<String> read = client.read(3, key, RequestOptions.NONE);
        script.node(3).resume();

        assertThat(script.awaitOutcome(read)).isEqualTo("new");
    }

    @Test
    void coordinator_that_was_paused_through_a_move_retries_its_list() {
        pauseNode3ThroughMove();
        assertThat(client.put(5, "later", "v")).isEqualTo(WRITTEN);
        Future<String> list = client.list(3, "later");
        script.node(3).resume();

        assertThat(script.awaitOutcome(list)).isEqualTo("later");
    }

    @Test
    void coordinator_that_was_paused_through_a_move_writes_to_the_new_replicas() {
        pauseNode3ThroughMove();
        script.drop("");
        Future<String> write = client.write(3, KEY, "new", RequestOptions.NONE).map(WRITTEN);
        script.node(3).resume();

        assertThat(script.awaitOutcome(write)).isEqualTo(WRITTEN);
        assertThat(script.holders(KEY, "new", 4, 5, 6)).hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void write_that_outlasts_a_move_is_acknowledged_by_the_new_replicas() {
        script.requestMoveTo(3, 4, 5);
        script.advanceTo(Stage.BEGIN_PROPOSED);
        script.hold("2>[13] replicate");
        Future<WriteAnswer> write = client.write(2, KEY, "v", RequestOptions.NONE);
        script.awaitMembers(3, 4, 5);
        assertThat(write.isComplete()).isFalse();
        script.release();

        assertThat(script.awaitOutcome(write.map(WRITTEN))).isEqualTo(WRITTEN);
        assertThat(write.result().quorumResult().nodes()).hasSize(2).isSubsetOf(ids(3, 4, 5));
    }

    /**
     * The write reaches node 2 while it is saving the move, and queues for the disk. Node 3 can learn of the move only
     * from the response.
     */
    @Test
    void write_that_a_replica_stores_just_after_the_move_needs_the_next_replicas() {
        script.requestMoveTo(1, 4, 5);
        script.advanceTo(Stage.BEGIN_PROPOSED);
        script.hold("[145]>[23] .*|[23]>[145] .*|2>3 .*|3>2 (?!replicate).*");
        script.advanceTo(Stage.BEGUN);
        script.node(2).slowDisk(TimeUnit.MILLISECONDS.toNanos(100));
        script.send(2, new CoordinatorMessages.Learn(script.topology(1)), 1_000);
        Future<WriteAnswer> write = client.write(3, KEY, "v", RequestOptions.NONE);
        script.await("the move", () -> script.topology(2).layout().isMoving());
        assertThat(script.holders(KEY, "v", 2)).isEmpty();
        script.node(2).slowDisk(0);
        script.await("the write", () -> !script.holders(KEY, "v", 2).isEmpty());
        script.advance(10);

        assertThat(write.isComplete()).as("acknowledged by 2 and 3 alone").isFalse();
        script.release();
        assertThat(script.awaitOutcome(write.map(WRITTEN))).isEqualTo(WRITTEN);
        assertThat(script.holders(KEY, "v", 1, 4, 5)).hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void write_in_flight_reaches_the_new_disk_of_a_replica_that_acknowledged_it_and_was_wiped() {
        assertThat(script.setLayout(1, quorum(null, 3, 1))).isEqualTo("ok");
        script.awaitMembers(1, 2, 3);
        script.hold("1>3 replicate");
        Future<WriteAnswer> write = client.write(1, KEY, "v", RequestOptions.NONE);
        script.advance(50);
        assertThat(script.holders(KEY, "v", 1, 2, 3)).containsExactly(1, 2);
        script.restartOnEmptyDisk(2);
        script.awaitMembers(1, 2, 3);
        assertThat(write.isComplete()).isFalse();
        script.release();

        assertThat(script.awaitOutcome(write.map(WRITTEN))).isEqualTo(WRITTEN);
        script.crash(1, 3);
        assertThat(client.get(2, KEY)).isEqualTo("v");
    }

    @Test
    void write_that_outlasts_a_change_of_w_needs_the_new_w() {
        script.hold("1>. replicate");
        Future<WriteAnswer> write = client.write(1, KEY, "v", RequestOptions.NONE);
        assertThat(script.setLayout(1, quorum(null, 3, 1))).isEqualTo("ok");
        script.awaitMembers(1, 2, 3);
        script.release();

        assertThat(script.awaitOutcome(write.map(WRITTEN))).isEqualTo(WRITTEN);
        assertThat(write.result().quorumResult().nodes()).hasSize(3);
    }

    @Test
    void node_that_lost_a_write_from_after_the_switch_does_not_rely_on_the_former_replicas() {
        switchUnknownTo1And2();
        script.injectWrite(KEY, "v", 3, 4);
        script.drop(".* prepare|" + partitionAround("123"));
        script.restartOnEmptyDisk(3);
        script.advance(2_000);
        script.drop("3>4 transfer|.>4 fetch|4>. replicate");
        script.await("the switch", () -> script.topology(3).isMember("node5"));
        script.advance(1_000);

        assertThat(client.get(5, KEY)).startsWith("read_quorum_unavailable");
        script.drop("");
        script.awaitMembers(3, 4, 5);
        assertThat(script.holders(KEY, "v", 3, 4)).containsExactly(3, 4);
    }

    @Test
    void list_survives_a_first_round_that_overtakes_its_blocking_repair() {
        MoveScript script =
                new MoveScript(3).configure("{\"repair\":\"blocking\"}").bootstrap();
        script.injectWrite("lock", "plain", 1);
        script.hold("1>. replicate");
        Future<String> listed = script.client().list(1, "");
        script.await("the repair", script::hasHeldCalls);
        script.advance(10);

        script.hold("1>. replicate|.* accept");
        script.client().write(2, "lock", "mine", MoveClient.IF_ABSENT);
        script.advance(20);
        assertThat(listed.isComplete()).isFalse();
        script.release();

        assertThat(script.awaitOutcome(listed)).isEqualTo("lock");
    }

    @Test
    void node_that_has_left_does_not_answer_from_its_own_records() {
        MoveScript script = MoveScript.of(4);
        String key = script.findKey(1, replicas -> replicas.contains("node4"));
        script.client().put(1, key, "old", MoveClient.TO_ALL);
        script.requestMoveTo(1, 2, 3);
        script.awaitMembers(1, 2, 3);
        script.await("the news", () -> !script.topology(4).isMember("node4"));
        script.drop(MoveScript.partitionAround("4"));
        script.crash(4);
        script.start(4);

        assertThat(script.holders(key, "old", 4)).containsExactly(4);
        assertThat(script.client().get(4, key, MoveClient.FROM_ONE)).startsWith("read_quorum_unavailable");
    }
}

package io.kvorum.sim.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.PaxosMessage.Prepare;
import io.kvorum.paxos.Vote;
import io.kvorum.version.HybridTimestamp;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes 1 and 2 make a promise that reaches no record, and node 4 becomes a replica of the key. */
@Tag("medium")
class UnsyncedPromiseSchedulesTest {
    private MoveScript script;
    private HybridTimestamp ballot;

    private Vote prepare(int at, String key) {
        List<PaxosMessage> prepare = List.of(new Prepare("", key, ballot));
        return script.requestOrFail(at, new StorageMessages.StoreVotes(prepare, Long.MAX_VALUE))
                .get(0);
    }

    private void addTwice(String key) {
        script.awaitOutcome(script.client().add(1, key));
        assertThat(script.awaitOutcome(script.client().add(1, key))).isEqualTo("2");
        script.advance(20);
    }

    private void promiseAndCrash(String key) {
        addTwice(key);
        ballot = HybridTimestamp.ofMillis(script.node(1).clock().wallMillis());
        assertThat(List.of(prepare(1, key), prepare(2, key))).hasOnlyElementsOfType(Vote.Promised.class);
        script.crash(1, 2);
        assertThat(script.cluster().coverage().times("unsynced promise lost in a crash"))
                .isEqualTo(2);
        script.start(1, 2);
    }

    private void assertNewReplicaKeepsPromise(String key) {
        script.crash(4);
        script.start(4);
        assertThat(script.node(4).storedState(key).promised()).isLessThan(ballot);
        assertThat(prepare(4, key)).isInstanceOf(Vote.Rejected.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_100})
    void a_move_brings_the_restart_promise_with_a_page_or_an_offer(int valueKilobytes) {
        script = MoveScript.of(3);
        for (int i = 0; i < 4; i++) {
            script.injectWrite("filler" + i, "x".repeat(256 * valueKilobytes), 1, 2);
        }
        promiseAndCrash("key");
        script.awaitMembers(1, 2, 3);

        script.requestMoveTo(1, 3, 4);
        script.awaitMembers(1, 3, 4);

        assertNewReplicaKeepsPromise("key");
    }

    @Test
    void a_transfer_of_reserved_keys_brings_the_restart_promise() {
        script = MoveScript.of(4);
        String key = script.findKey(1, replicas -> !replicas.contains("node4"));
        promiseAndCrash(key);
        script.awaitMembers(1, 2, 3, 4);

        script.drop("4>. transfer");
        assertThat(script.command(1, new CoordinatorMessages.Leave("node3", true)))
                .isEqualTo("ok");
        script.await("the key", () -> script.node(4).storedState(key).isReserved());
        script.advance(1_000);

        assertNewReplicaKeepsPromise(key);
    }

    @Test
    void a_quick_restart_pushes_no_timestamp_into_the_future() {
        script = MoveScript.of(3);
        promiseAndCrash("key");

        assertThat(script.awaitOutcome(script.client().add(1, "key"))).isEqualTo("3");
        assertThat(script.node(1).storedState("key").latest().millis())
                .isLessThanOrEqualTo(script.node(1).clock().wallMillis());
    }

    @Test
    void read_repair_leaves_the_replicas_alike_although_one_only_reports_its_promise() {
        script = MoveScript.of(3);
        addTwice("key");
        ballot = HybridTimestamp.ofMillis(script.node(3).clock().wallMillis());
        assertThat(prepare(3, "key")).isInstanceOf(Vote.Promised.class);
        script.advance(150);

        script.hold("1>3 look");
        assertThat(script.client().get(1, "key")).isEqualTo("2");
        script.release();
        script.advance(100);

        assertThat(script.node(3).storedState("key")).isEqualTo(script.node(1).storedState("key"));
    }
}

package io.kvorum.sim.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.PaxosMessage.Accept;
import io.kvorum.paxos.PaxosMessage.Prepare;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.version.Attribute;
import io.kvorum.version.Attributes;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripted tests of conditional writes while members join, leave, lose their disks or are partitioned. */
@Tag("long")
class MemberSchedulesTest {
    private static final String KEY = MemberScript.KEY;
    private static final String REFUSED = "voters_unavailable";
    private static final String CONFIRM = "kvorum cluster confirm";

    private MemberScript script;

    private void startWithValue(int nodes) {
        script = MemberScript.of(nodes);
        assertThat(script.create(1, KEY, "first")).isEqualTo("created");
    }

    private void assertValueStandsAmong(int... voters) {
        script.awaitVoters(voters);
        for (int at : voters) {
            assertThat(script.create(at, KEY, "second")).startsWith("precondition_failed");
            assertThat(script.read(at, KEY)).isEqualTo("first");
        }
    }

    /** Replaces a member within a single voter list election, while dropping the calls that match the pattern. */
    private void exchange(int old, int fresh, String dropped) {
        script.drop(".* elect|" + dropped);
        script.join(1, fresh);
        script.leave(1, old);
        script.start(fresh);
        script.drop(dropped);
    }

    /** Builds the record that a Paxos round with this ballot would propose. */
    private static Record written(String key, String value, HybridTimestamp round) {
        Dot dot = new Dot(key + "@" + value, 1);
        Versioned plain =
                Versioned.empty().write(dot, round, Versioned.empty().context(), Value.text(value), ConflictPolicy.LWW);
        Sibling sibling = new Sibling(dot, round, Value.text(value), Attributes.NONE.with(Attribute.ROUND, "true"));
        return Record.of(
                key,
                Versioned.of(
                        plain.context(), List.of(sibling), Attributes.NONE.with(Attribute.PROMISED, round.toString())));
    }

    @Test
    void cluster_at_rest_neither_sends_nor_writes_anything_about_voters() {
        script = MemberScript.of(3);
        script.pass(1_000);
        script.calls().clear();
        int operations = script.node(1).disk().operations();
        script.pass(6_000);
        assertThat(script.calls()).contains("/internal/ping").doesNotContain("/internal/voters");
        assertThat(script.node(1).disk().operations()).isEqualTo(operations);
    }

    @Test
    void node_that_left_keeps_a_reserved_key_until_the_new_replica_has_its_key_ranges() {
        script = MemberScript.of(4);
        // A node that leaves before it has seen the previous epoch does not count as a source.
        script.pass(2_000);
        String key = script.keyOf(4, 1, 2, 3);
        script.drop(".>3 replicate");
        assertThat(script.put(1, key, "plain")).isEqualTo("written");
        // Nodes 1 and 3 promise, and only node 1 accepts. Node 2 thus holds the plain write without a promise.
        script.pass(100);
        HybridTimestamp round = script.now();
        assertThat(script.takes(1, new Prepare(script.list(1), key, round))).isTrue();
        assertThat(script.takes(3, new Prepare(script.list(1), key, round))).isTrue();
        assertThat(script.takes(1, new Accept(script.list(1), written(key, "round", round))))
                .isTrue();

        script.drop(".* replicate|4>[12] transfer|4>1 reserved");
        script.leave(2, 1);
        script.pass(8_000);
        assertThat(script.status(4).state()).isEqualTo(VotingStatus.CHANGING);
        script.drop(".* replicate|4>2 transfer|4>1 reserved|.>2 vote");
        script.awaitVoters(2, 3, 4);

        assertThat(script.read(4, key)).isIn("plain", "round");
    }

    @Test
    void node_that_left_keeps_the_only_copy_of_a_plain_write_that_a_round_has_reserved() {
        script = MemberScript.of(3);
        script.drop(".* (replicate|transfer)");
        assertThat(script.put(1, KEY, "plain", RequestOptions.NONE.with(RequestFields.W, QuorumLevel.ONE)))
                .isEqualTo("written");
        script.pass(100);
        assertThat(script.takes(1, new Prepare(script.list(1), KEY, script.now())))
                .isTrue();

        script.leave(2, 1);
        script.until("1 knows that the list is settled", () -> script.lists(1).settled() == 2);
        script.drop(".* replicate");
        script.pass(15_000);

        assertThat(script.read(2, KEY)).isEqualTo("plain");
    }

    @Test
    void cluster_below_the_level_knows_nothing_of_voters() {
        script = new MemberScript(2, 3, SimBuild.HELD);
        script.pass(3_000);
        assertThat(script.confirm(1)).startsWith("level_not_reached");
        assertThat(script.calls()).contains("/internal/ping").doesNotContain("/internal/voters");
        assertThat(script.node(1).disk().files()).doesNotContainKey("voters.json");
    }

    @Test
    void from_one_member_to_three_each_list_needs_both_of_two() {
        script = new MemberScript(1, 3, SimBuild.TODAY);
        assertThat(script.create(1, KEY, "early")).contains("unavailable", "Add members");
        assertThat(script.confirm(1)).contains("member_conflict", "needs at least 2 members");
        script.join(1, 2);
        assertThat(script.read(1, KEY)).contains(REFUSED, "choosing its initial voting nodes", "node2");
        script.start(2);
        script.awaitVoters(1, 2);
        assertThat(script.create(1, KEY, "first")).isEqualTo("created");

        script.kill(2);
        script.join(1, 3);
        script.start(3);
        script.pass(1_000);
        assertThat(script.read(1, KEY)).contains(REFUSED, "needs both of its voting nodes", "node2 is not responding");
        assertThat(script.lists(1).inForce().ids()).containsExactly("node1", "node2");
        script.start(2);
        assertValueStandsAmong(1, 2, 3);
    }

    @Test
    void join_of_a_node_that_does_not_run_holds_up_only_its_keys_until_it_is_taken_back() {
        script = MemberScript.of(3);
        String moved = script.keyOf(4, 4);
        script.join(1, 4);
        assertThat(script.read(1, moved)).contains(REFUSED, "node4", "kvorum cluster leave");
        assertThat(script.create(1, script.keyOf(4, 1, 2, 3), "v")).isEqualTo("created");
        assertThat(script.confirm(1)).contains(REFUSED, "node4");
        script.leave(1, 4);
        script.awaitVoters(1, 2, 3);
        assertThat(script.create(1, moved, "v")).isEqualTo("created");
        assertThat(script.confirm(1)).isEqualTo("confirmed");
        assertThat(script.lists(1).name()).isEqualTo("0.1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void one_of_three_leaves_and_the_other_two_agree(boolean dead) {
        startWithValue(3);
        if (dead) {
            script.kill(1);
        }
        script.leave(2, 1);
        assertThat(script.read(2, KEY)).isEqualTo("first");
        assertValueStandsAmong(2, 3);
    }

    @Test
    void node_on_an_empty_disk_votes_only_when_it_has_received_the_key() {
        startWithValue(3);
        script.kill(3);
        script.node(3).wipe();
        assertNewVoterAfterStart();
    }

    @Test
    void node_on_an_old_copy_of_its_disk_is_a_new_voter() {
        script = MemberScript.of(3);
        script.kill(3);
        Map<String, byte[]> copy = script.node(3).backup();
        script.start(3);
        script.awaitVoters(1, 2, 3);
        assertThat(script.create(1, KEY, "first")).isEqualTo("created");
        script.kill(3);
        script.node(3).restore(copy, false);
        assertNewVoterAfterStart();
    }

    private void assertNewVoterAfterStart() {
        script.drop("3>2 reserved");
        script.start(3);
        script.pass(3_000);
        assertThat(script.node(3).process().isReceiving()).isFalse();
        assertThat(script.votes(3)).isFalse();
        assertThat(script.read(1, KEY)).isEqualTo("first");
        script.drop("");
        assertValueStandsAmong(1, 2, 3);
        assertThat(script.votes(3)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"voters.json", "lives.json"})
    void node_that_is_always_alone_goes_on_without_one_of_its_files(String file) {
        script = new MemberScript(1, 1, SimBuild.TODAY);
        assertThat(script.create(1, KEY, "first")).isEqualTo("created");
        script.kill(1);
        Map<String, byte[]> copy = script.node(1).backup();
        copy.remove(file);
        script.node(1).restore(copy, true);
        script.start(1);
        assertValueStandsAmong(1);
    }

    @Test
    void only_replica_gives_its_keys_after_it_has_left() {
        script = new MemberScript(1, 1, SimBuild.TODAY);
        assertThat(script.create(1, KEY, "first")).isEqualTo("created");
        script.drop(".* voters");
        script.join(1, 2);
        script.start(2);
        script.leave(2, 1);
        script.drop("");
        assertValueStandsAmong(2);
        script.pass(1_500);
        assertThat(script.read(1, KEY)).isEqualTo("first");
    }

    @Test
    void one_of_two_that_leaves_and_still_runs_elects_its_successor() {
        startWithValue(2);
        script.leave(1, 2);
        assertThat(script.read(1, KEY)).contains(REFUSED, "needs at least 2 members");
        assertThat(script.lists(1).name()).isEqualTo("0.1");
        script.start(3);
        assertValueStandsAmong(1, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void after_all_voters_but_one_have_died_only_a_confirmation_helps(int voters) {
        startWithValue(voters);
        int[] dead = IntStream.rangeClosed(2, voters).toArray();
        script.kill(dead);
        script.leave(1, dead);
        script.start(4);
        script.pass(5_000);
        assertThat(script.read(1, KEY)).contains(REFUSED, CONFIRM);
        assertThat(script.status(1).state()).isEqualTo(VotingStatus.WAITING);
        assertThat(script.put(1, "plain", "v")).isEqualTo("written");
        assertThat(script.confirm(4)).isEqualTo("confirmed");
        assertValueStandsAmong(1, 4);
        assertThat(script.lists(1).name()).isEqualTo("1.1");
    }

    @Test
    void first_list_after_a_departure_needs_a_confirmation_and_the_keys_of_all_members() {
        script = new MemberScript(1, 3, SimBuild.TODAY);
        script.join(1, 4);
        script.leave(1, 4);
        script.start(2, 3);
        script.drop("1>3 reserved");
        script.pass(2_000);
        assertThat(script.read(1, KEY)).contains(REFUSED, CONFIRM);
        assertThat(script.confirm(2)).isEqualTo("confirmed");
        script.pass(1_000);
        assertThat(script.votes(1)).isFalse();
        assertThat(script.votes(2)).isTrue();
    }

    @Test
    void confirmation_is_refused_while_a_former_voter_answers() {
        startWithValue(3);
        script.drop(".* elect");
        script.leave(1, 3);
        script.pass(1_000);
        assertThat(script.confirm(1)).contains("member_conflict", "former member node3 is still running. Shut it down");
        assertThat(script.confirm(3)).contains("member_conflict", "is not a member");
    }

    @Test
    void both_sides_of_a_cut_change_the_members_twice_and_only_the_majority_goes_on() {
        script = MemberScript.of(3);
        script.drop("[125]>[346] .*|[346]>[125] .*");
        script.leave(1, 3);
        script.leave(3, 1, 2);
        script.start(4, 5, 6);
        script.awaitVoters(1, 2, 5);
        script.pass(2_000);
        assertThat(script.node(4).process().topology().memberIds()).containsExactly("node3", "node4", "node6");
        assertThat(script.create(5, KEY, "first")).isEqualTo("created");
        for (int at : List.of(3, 4, 6)) {
            assertThat(script.create(at, KEY, "second")).startsWith(REFUSED);
            assertThat(script.read(at, KEY)).contains(REFUSED, "needs 2 of its", "voting nodes");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void two_against_two_go_on_nowhere_until_all_are_members_again_or_one_side_is_confirmed(boolean confirmed) {
        startWithValue(4);
        script.drop("[12]>[34] .*|[34]>[12] .*");
        script.leave(1, 3, 4);
        script.leave(3, 1, 2);
        assertThat(script.read(1, KEY)).contains(REFUSED, "needs 3 of its", "voting nodes");
        assertThat(script.read(3, KEY)).contains(REFUSED, "needs 3 of its", "voting nodes");
        if (confirmed) {
            script.kill(3, 4);
            assertThat(script.confirm(1)).isEqualTo("confirmed");
            script.until("the reserved keys", () -> script.lists(1).isSettled());
            // The range transfer retries the departed nodes for this long, and reads are refused meanwhile.
            script.pass(240_000);
            assertValueStandsAmong(1, 2);
        } else {
            List.of(3, 4).forEach(other -> script.join(1, other));
            List.of(1, 2).forEach(other -> script.join(3, other));
            script.drop("");
            script.until("one member list", () -> IntStream.of(2, 3, 4).allMatch(at -> script.node(at)
                    .process()
                    .topology()
                    .equals(script.node(1).process().topology())));
            assertValueStandsAmong(1, 2, 3, 4);
        }
    }

    @Test
    void new_replica_receives_a_half_taken_write_and_a_later_promise_and_the_former_list_is_closed() {
        script = MemberScript.of(3);
        String former = script.list(1);
        HybridTimestamp first = script.now();
        PaxosMessage write = new Accept(former, written(KEY, "first", first));
        assertThat(script.takes(1, new Prepare(former, KEY, first))).isTrue();
        assertThat(script.takes(3, new Prepare(former, KEY, first))).isTrue();
        assertThat(script.takes(3, write)).isTrue();
        HybridTimestamp second = script.now();
        assertThat(script.takes(2, new Prepare(former, KEY, second))).isTrue();

        exchange(3, 4, "4>1 reserved|4>. transfer|.* (replicate|fetch)");
        script.awaitList(1, 2, 4);
        script.pass(1_000);
        assertThat(script.node(4).held(KEY).versioned().promised()).isEqualTo(second);
        assertThat(script.node(4).held(KEY).versioned().values()).hasSize(1);
        assertThat(script.votes(4)).as("before the read gate opens").isFalse();
        assertThat(script.votes(1)).isTrue();
        assertThat(script.takes(1, write)).isFalse();
        assertThat(script.takes(1, new Prepare(former, KEY, script.now()))).isFalse();

        script.drop("");
        script.awaitVoters(1, 2, 4);
        script.kill(1);
        script.pass(1_000);
        assertThat(script.read(2, KEY)).isEqualTo("first");
    }

    @Test
    void plain_value_reaches_a_new_replica_although_only_another_one_has_the_key_reserved() {
        script = MemberScript.of(3);
        script.drop(".>2 (replicate|fetch)");
        assertThat(script.put(1, KEY, "first")).isEqualTo("written");
        assertThat(script.takes(2, new Prepare(script.list(2), KEY, script.now())))
                .isTrue();
        exchange(3, 4, ".* (replicate|fetch)");
        script.awaitVoters(1, 2, 4);
        script.kill(1, 3);
        script.pass(1_000);
        assertThat(script.read(2, KEY)).isEqualTo("first");
    }

    @Test
    void new_replica_that_dies_while_it_receives_has_no_vote_after_its_start() {
        startWithValue(3);
        exchange(3, 4, "4>[23] reserved");
        script.awaitList(1, 2, 4);
        script.pass(1_000);
        script.kill(4);
        script.start(4);
        script.pass(2_000);
        assertThat(script.node(4).process().isReceiving()).isFalse();
        assertThat(script.votes(4)).isFalse();
        script.drop("");
        assertValueStandsAmong(1, 2, 4);
    }

    @Test
    void new_replica_that_is_exchanged_while_it_receives_is_no_source() {
        startWithValue(3);
        exchange(3, 4, "4>. reserved");
        script.awaitList(1, 2, 4);
        exchange(4, 6, "(4>.|6>2) reserved");
        script.awaitList(1, 2, 6);
        script.until("the key ranges", () -> !script.node(6).process().isReceiving());
        script.pass(1_000);
        assertThat(script.votes(6)).isFalse();
        script.kill(3, 4);
        script.drop("");
        assertValueStandsAmong(1, 2, 6);
    }

    @Test
    void two_exchanges_in_a_row_give_no_vote_until_the_first_is_made_up_for() {
        startWithValue(3);
        exchange(3, 4, ".* reserved");
        script.awaitList(1, 2, 4);
        exchange(2, 6, ".* reserved");
        script.awaitList(1, 4, 6);
        script.until("the key ranges", () -> !script.node(4).process().isReceiving());
        assertThat(script.votes(4)).isFalse();
        script.kill(2);
        script.drop("");
        assertValueStandsAmong(1, 4, 6);
    }

    @Test
    void former_replica_keeps_a_reserved_key_until_every_voter_has_received() {
        script = MemberScript.of(3);
        String key = script.keyOf(4, 4);
        assertThat(script.create(1, key, "v")).isEqualTo("created");
        script.drop(".* reserved");
        script.join(1, 4);
        script.start(4);
        script.pass(13_000);
        BooleanSupplier allHold =
                () -> IntStream.of(1, 2, 3, 4).allMatch(at -> script.node(at).held(key) != null);
        assertThat(allHold.getAsBoolean()).isTrue();
        script.drop("");
        script.until("the key is given away", () -> !allHold.getAsBoolean());
        assertThat(script.read(4, key)).isEqualTo("v");
    }

    @Test
    void reserved_keys_and_no_others_come_page_after_page() {
        script = MemberScript.of(2);
        List<Record> records = IntStream.range(0, 1_100)
                .mapToObj(i -> written("k" + i, "v", script.now()))
                .toList();
        script.must(1, new StorageMessages.Receive(records));
        assertThat(script.put(1, "plain", "v")).isEqualTo("written");
        script.drop(".* (transfer|replicate|fetch)");
        script.join(1, 3);
        script.start(3);
        script.until("the keys", () -> script.node(3).process().storage().keyCount() >= records.size());
        script.pass(1_000);
        assertThat(script.node(3).process().storage().keyCount()).isEqualTo(records.size());
    }

    @Test
    void voter_with_a_full_disk_pledges_nothing_until_there_is_room() {
        startWithValue(3);
        script.kill(3);
        script.drop(".* elect");
        script.leave(1, 3);
        script.node(2).disk().limitTo(script.node(2).disk().used());
        script.drop("");
        script.pass(3_000);
        assertThat(script.lists(1).name()).isEqualTo("0.1");
        assertThat(script.status(2).detail()).contains("Free up disk space");
        script.node(2).disk().limitTo(Long.MAX_VALUE);
        assertValueStandsAmong(1, 2);
    }
}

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

    private void assertValuePreservedOn(int... voters) {
        script.awaitVoters(voters);
        for (int at : voters) {
            assertThat(script.create(at, KEY, "second")).startsWith("precondition_failed");
            assertThat(script.read(at, KEY)).isEqualTo("first");
        }
    }

    /** Replaces a member within a single voter list election, while dropping the calls that match the pattern. */
    private void replaceMember(int old, int fresh, String dropped) {
        script.drop(".* elect|" + dropped);
        script.join(1, fresh);
        script.leave(1, old);
        script.start(fresh);
        script.drop(dropped);
    }

    /** Builds the record that a Paxos round with this ballot would propose. */
    private static Record paxosRecord(String key, String value, HybridTimestamp round) {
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
    void idle_cluster_sends_no_voter_messages_and_does_no_disk_io() {
        script = MemberScript.of(3);
        script.advance(1_000);
        script.calls().clear();
        int operations = script.node(1).disk().operations();
        script.advance(6_000);
        assertThat(script.calls()).contains("/internal/ping").doesNotContain("/internal/voters");
        assertThat(script.node(1).disk().operations()).isEqualTo(operations);
    }

    @Test
    void node_that_left_keeps_a_reserved_key_until_the_new_replica_has_its_key_ranges() {
        script = MemberScript.of(4);
        // A node that leaves before it has seen the previous epoch does not count as a source.
        script.advance(2_000);
        String key = script.keyOf(4, 1, 2, 3);
        script.drop(".>3 replicate");
        assertThat(script.put(1, key, "plain")).isEqualTo("written");
        // Nodes 1 and 3 promise, and only node 1 accepts. Node 2 thus holds the plain write without a promise.
        script.advance(100);
        HybridTimestamp round = script.now();
        assertThat(script.grants(1, new Prepare(script.voterListId(1), key, round)))
                .isTrue();
        assertThat(script.grants(3, new Prepare(script.voterListId(1), key, round)))
                .isTrue();
        assertThat(script.grants(1, new Accept(script.voterListId(1), paxosRecord(key, "round", round))))
                .isTrue();

        script.drop(".* replicate|4>[12] transfer|4>1 reserved");
        script.leave(2, 1);
        script.advance(8_000);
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
        script.advance(100);
        assertThat(script.grants(1, new Prepare(script.voterListId(1), KEY, script.now())))
                .isTrue();

        script.leave(2, 1);
        script.await(
                "1 knows that the list is settled", () -> script.voterLists(1).settled() == 2);
        script.drop(".* replicate");
        script.advance(15_000);

        assertThat(script.read(2, KEY)).isEqualTo("plain");
    }

    @Test
    void growing_from_one_member_to_three_needs_both_voters_while_there_are_two() {
        script = new MemberScript(1, 3, SimBuild.TODAY);
        assertThat(script.create(1, KEY, "early")).contains("unavailable", "Add members");
        assertThat(script.confirm(1)).contains("member_conflict", "needs at least 2 members");
        script.join(1, 2);
        assertThat(script.read(1, KEY)).contains(REFUSED, "choosing its initial voting nodes", "node2");
        script.start(2);
        script.awaitVoters(1, 2);
        assertThat(script.create(1, KEY, "first")).isEqualTo("created");

        script.crash(2);
        script.join(1, 3);
        script.start(3);
        script.advance(1_000);
        assertThat(script.read(1, KEY)).contains(REFUSED, "needs both of its voting nodes", "node2 is not responding");
        assertThat(script.voterLists(1).inForce().ids()).containsExactly("node1", "node2");
        script.start(2);
        assertValuePreservedOn(1, 2, 3);
    }

    @Test
    void joining_a_stopped_node_blocks_only_its_keys_until_it_is_removed() {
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
        assertThat(script.voterLists(1).name()).isEqualTo("0.1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void one_of_three_leaves_and_the_other_two_agree(boolean dead) {
        startWithValue(3);
        if (dead) {
            script.crash(1);
        }
        script.leave(2, 1);
        assertThat(script.read(2, KEY)).isEqualTo("first");
        assertValuePreservedOn(2, 3);
    }

    @Test
    void node_on_an_empty_disk_votes_only_when_it_has_received_the_key() {
        startWithValue(3);
        script.crash(3);
        script.node(3).wipe();
        assertNewVoterAfterStart();
    }

    @Test
    void node_on_an_old_copy_of_its_disk_is_a_new_voter() {
        script = MemberScript.of(3);
        script.crash(3);
        Map<String, byte[]> copy = script.node(3).copyFiles();
        script.start(3);
        script.awaitVoters(1, 2, 3);
        assertThat(script.create(1, KEY, "first")).isEqualTo("created");
        script.crash(3);
        script.node(3).restore(copy, false);
        assertNewVoterAfterStart();
    }

    private void assertNewVoterAfterStart() {
        script.drop("3>2 reserved");
        script.start(3);
        script.advance(3_000);
        assertThat(script.node(3).process().isReceiving()).isFalse();
        assertThat(script.canVote(3)).isFalse();
        assertThat(script.read(1, KEY)).isEqualTo("first");
        script.drop("");
        assertValuePreservedOn(1, 2, 3);
        assertThat(script.canVote(3)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"voters.json", "lives.json"})
    void single_node_keeps_voting_after_losing_a_state_file(String file) {
        script = new MemberScript(1, 1, SimBuild.TODAY);
        assertThat(script.create(1, KEY, "first")).isEqualTo("created");
        script.crash(1);
        Map<String, byte[]> copy = script.node(1).copyFiles();
        copy.remove(file);
        script.node(1).restore(copy, true);
        script.start(1);
        assertValuePreservedOn(1);
    }

    @Test
    void sole_replica_hands_over_its_keys_after_leaving() {
        script = new MemberScript(1, 1, SimBuild.TODAY);
        assertThat(script.create(1, KEY, "first")).isEqualTo("created");
        script.drop(".* voters");
        script.join(1, 2);
        script.start(2);
        script.leave(2, 1);
        script.drop("");
        assertValuePreservedOn(2);
        script.advance(1_500);
        assertThat(script.read(1, KEY)).isEqualTo("first");
    }

    @Test
    void departed_voter_of_two_helps_to_elect_its_successor() {
        startWithValue(2);
        script.leave(1, 2);
        assertThat(script.read(1, KEY)).contains(REFUSED, "needs at least 2 members");
        assertThat(script.voterLists(1).name()).isEqualTo("0.1");
        script.start(3);
        assertValuePreservedOn(1, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void after_all_voters_but_one_have_died_only_a_confirmation_helps(int voters) {
        startWithValue(voters);
        int[] dead = IntStream.rangeClosed(2, voters).toArray();
        script.crash(dead);
        script.leave(1, dead);
        script.start(4);
        script.advance(5_000);
        assertThat(script.read(1, KEY)).contains(REFUSED, CONFIRM);
        assertThat(script.status(1).state()).isEqualTo(VotingStatus.WAITING);
        assertThat(script.put(1, "plain", "v")).isEqualTo("written");
        assertThat(script.confirm(4)).isEqualTo("confirmed");
        assertValuePreservedOn(1, 4);
        assertThat(script.voterLists(1).name()).isEqualTo("1.1");
    }

    @Test
    void first_list_after_a_departure_needs_a_confirmation_and_the_keys_of_all_members() {
        script = new MemberScript(1, 3, SimBuild.TODAY);
        script.join(1, 4);
        script.leave(1, 4);
        script.start(2, 3);
        script.drop("1>3 reserved");
        script.advance(2_000);
        assertThat(script.read(1, KEY)).contains(REFUSED, CONFIRM);
        assertThat(script.confirm(2)).isEqualTo("confirmed");
        script.advance(1_000);
        assertThat(script.canVote(1)).isFalse();
        assertThat(script.canVote(2)).isTrue();
    }

    @Test
    void confirmation_is_refused_while_a_former_voter_answers() {
        startWithValue(3);
        script.drop(".* elect");
        script.leave(1, 3);
        script.advance(1_000);
        assertThat(script.confirm(1)).contains("member_conflict", "former member node3 is still running. Shut it down");
        assertThat(script.confirm(3)).contains("member_conflict", "is not a member");
    }

    @Test
    void only_the_majority_makes_progress_when_both_sides_of_a_partition_change_members() {
        script = MemberScript.of(3);
        script.drop("[125]>[346] .*|[346]>[125] .*");
        script.leave(1, 3);
        script.leave(3, 1, 2);
        script.start(4, 5, 6);
        script.awaitVoters(1, 2, 5);
        script.advance(2_000);
        assertThat(script.node(4).process().topology().memberIds()).containsExactly("node3", "node4", "node6");
        assertThat(script.create(5, KEY, "first")).isEqualTo("created");
        for (int at : List.of(3, 4, 6)) {
            assertThat(script.create(at, KEY, "second")).startsWith(REFUSED);
            assertThat(script.read(at, KEY)).contains(REFUSED, "needs 2 of its", "voting nodes");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void even_partition_blocks_both_sides_until_they_rejoin_or_one_is_confirmed(boolean confirmed) {
        startWithValue(4);
        script.drop("[12]>[34] .*|[34]>[12] .*");
        script.leave(1, 3, 4);
        script.leave(3, 1, 2);
        assertThat(script.read(1, KEY)).contains(REFUSED, "needs 3 of its", "voting nodes");
        assertThat(script.read(3, KEY)).contains(REFUSED, "needs 3 of its", "voting nodes");
        if (confirmed) {
            script.crash(3, 4);
            assertThat(script.confirm(1)).isEqualTo("confirmed");
            script.await("the reserved keys", () -> script.voterLists(1).isSettled());
            // The range transfer retries the departed nodes for this long, and reads are refused meanwhile.
            script.advance(240_000);
            assertValuePreservedOn(1, 2);
        } else {
            List.of(3, 4).forEach(other -> script.join(1, other));
            List.of(1, 2).forEach(other -> script.join(3, other));
            script.drop("");
            script.await("one member list", () -> IntStream.of(2, 3, 4).allMatch(at -> script.node(at)
                    .process()
                    .topology()
                    .equals(script.node(1).process().topology())));
            assertValuePreservedOn(1, 2, 3, 4);
        }
    }

    @Test
    void new_replica_inherits_accepted_value_and_promise_and_the_old_voter_list_is_fenced() {
        script = MemberScript.of(3);
        String former = script.voterListId(1);
        HybridTimestamp first = script.now();
        PaxosMessage write = new Accept(former, paxosRecord(KEY, "first", first));
        assertThat(script.grants(1, new Prepare(former, KEY, first))).isTrue();
        assertThat(script.grants(3, new Prepare(former, KEY, first))).isTrue();
        assertThat(script.grants(3, write)).isTrue();
        HybridTimestamp second = script.now();
        assertThat(script.grants(2, new Prepare(former, KEY, second))).isTrue();

        replaceMember(3, 4, "4>1 reserved|4>. transfer|.* (replicate|fetch)");
        script.awaitVoterList(1, 2, 4);
        script.advance(1_000);
        assertThat(script.node(4).storedRecord(KEY).versioned().promised()).isEqualTo(second);
        assertThat(script.node(4).storedRecord(KEY).versioned().values()).hasSize(1);
        assertThat(script.canVote(4)).as("before the read gate opens").isFalse();
        assertThat(script.canVote(1)).isTrue();
        assertThat(script.grants(1, write)).isFalse();
        assertThat(script.grants(1, new Prepare(former, KEY, script.now()))).isFalse();

        script.drop("");
        script.awaitVoters(1, 2, 4);
        script.crash(1);
        script.advance(1_000);
        assertThat(script.read(2, KEY)).isEqualTo("first");
    }

    @Test
    void plain_value_reaches_a_new_replica_although_only_another_one_has_the_key_reserved() {
        script = MemberScript.of(3);
        script.drop(".>2 (replicate|fetch)");
        assertThat(script.put(1, KEY, "first")).isEqualTo("written");
        assertThat(script.grants(2, new Prepare(script.voterListId(2), KEY, script.now())))
                .isTrue();
        replaceMember(3, 4, ".* (replicate|fetch)");
        script.awaitVoters(1, 2, 4);
        script.crash(1, 3);
        script.advance(1_000);
        assertThat(script.read(2, KEY)).isEqualTo("first");
    }

    @Test
    void new_replica_that_crashes_during_its_transfer_cannot_vote_after_restarting() {
        startWithValue(3);
        replaceMember(3, 4, "4>[23] reserved");
        script.awaitVoterList(1, 2, 4);
        script.advance(1_000);
        script.crash(4);
        script.start(4);
        script.advance(2_000);
        assertThat(script.node(4).process().isReceiving()).isFalse();
        assertThat(script.canVote(4)).isFalse();
        script.drop("");
        assertValuePreservedOn(1, 2, 4);
    }

    @Test
    void new_replica_that_is_replaced_during_its_transfer_is_not_a_source() {
        startWithValue(3);
        replaceMember(3, 4, "4>. reserved");
        script.awaitVoterList(1, 2, 4);
        replaceMember(4, 6, "(4>.|6>2) reserved");
        script.awaitVoterList(1, 2, 6);
        script.await("the key ranges", () -> !script.node(6).process().isReceiving());
        script.advance(1_000);
        assertThat(script.canVote(6)).isFalse();
        script.crash(3, 4);
        script.drop("");
        assertValuePreservedOn(1, 2, 6);
    }

    @Test
    void second_replacement_grants_no_vote_until_the_first_transfer_completes() {
        startWithValue(3);
        replaceMember(3, 4, ".* reserved");
        script.awaitVoterList(1, 2, 4);
        replaceMember(2, 6, ".* reserved");
        script.awaitVoterList(1, 4, 6);
        script.await("the key ranges", () -> !script.node(4).process().isReceiving());
        assertThat(script.canVote(4)).isFalse();
        script.crash(2);
        script.drop("");
        assertValuePreservedOn(1, 4, 6);
    }

    @Test
    void former_replica_keeps_a_reserved_key_until_all_voters_finish_their_transfers() {
        script = MemberScript.of(3);
        String key = script.keyOf(4, 4);
        assertThat(script.create(1, key, "v")).isEqualTo("created");
        script.drop(".* reserved");
        script.join(1, 4);
        script.start(4);
        script.advance(13_000);
        BooleanSupplier allHold =
                () -> IntStream.of(1, 2, 3, 4).allMatch(at -> script.node(at).storedRecord(key) != null);
        assertThat(allHold.getAsBoolean()).isTrue();
        script.drop("");
        script.await("the key is given away", () -> !allHold.getAsBoolean());
        assertThat(script.read(4, key)).isEqualTo("v");
    }

    @Test
    void paged_transfer_of_reserved_keys_copies_no_plain_keys() {
        script = MemberScript.of(2);
        List<Record> records = IntStream.range(0, 1_100)
                .mapToObj(i -> paxosRecord("k" + i, "v", script.now()))
                .toList();
        script.requestOrFail(1, new StorageMessages.Receive(records));
        assertThat(script.put(1, "plain", "v")).isEqualTo("written");
        script.drop(".* (transfer|replicate|fetch)");
        script.join(1, 3);
        script.start(3);
        script.await("the keys", () -> script.node(3).process().storage().keyCount() >= records.size());
        script.advance(1_000);
        assertThat(script.node(3).process().storage().keyCount()).isEqualTo(records.size());
    }

    @Test
    void voter_with_a_full_disk_blocks_the_election_until_space_is_freed() {
        startWithValue(3);
        script.crash(3);
        script.drop(".* elect");
        script.leave(1, 3);
        script.node(2).disk().setCapacity(script.node(2).disk().usedBytes());
        script.drop("");
        script.advance(3_000);
        assertThat(script.voterLists(1).name()).isEqualTo("0.1");
        assertThat(script.status(2).detail()).contains("Free up disk space");
        script.node(2).disk().setCapacity(Long.MAX_VALUE);
        assertValuePreservedOn(1, 2);
    }
}

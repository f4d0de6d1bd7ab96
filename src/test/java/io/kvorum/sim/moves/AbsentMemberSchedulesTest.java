package io.kvorum.sim.moves;

import static io.kvorum.sim.moves.MoveClient.ABSENT;
import static io.kvorum.sim.moves.MoveClient.FROM_ALL;
import static io.kvorum.sim.moves.MoveClient.FROM_ONE;
import static io.kvorum.sim.moves.MoveClient.IF_ABSENT;
import static io.kvorum.sim.moves.MoveClient.LINEARIZABLE;
import static io.kvorum.sim.moves.MoveClient.TO_ALL;
import static io.kvorum.sim.moves.MoveClient.WRITTEN;
import static io.kvorum.sim.moves.MoveScript.ids;
import static io.kvorum.sim.moves.MoveScript.members;
import static io.kvorum.sim.moves.MoveScript.quorum;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Sickness;
import io.kvorum.cluster.VoterLists;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.moves.MoveScript.Stage;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Membership changes while some members are dead, and how those members catch up when they return. */
@Tag("long")
class AbsentMemberSchedulesTest {
    /** The time that pings need to detect that a node is down. */
    private static final long DETECTION_MILLIS = 2_000;
    /** After this time a move no longer waits for dead members before it begins. */
    private static final long EXCLUSION_MILLIS = 7_000;

    /** Matches anti-entropy calls. */
    private static final String ANTI_ENTROPY = ".* \\S*digests";

    private static MoveTraffic startTrafficWithout(MoveScript script, int... dead) {
        script.crash(dead);
        script.advance(DETECTION_MILLIS);
        return new MoveTraffic(script);
    }

    private static String leave(MoveScript script, int leaver) {
        return script.command(1, new CoordinatorMessages.Leave(ids(leaver).get(0), false));
    }

    private static String join(MoveScript script, int newcomer) {
        String id = ids(newcomer).get(0);
        return script.command(1, new CoordinatorMessages.Join(new Member(id, SimSettings.address(id))));
    }

    private static void awaitSwitchTo(MoveScript script, int... members) {
        script.await(
                "the switch",
                () -> script.topology(1).memberIds().equals(ids(members)) && script.moveStatus(1) == null);
    }

    private static VoterLists voterLists(MoveScript script, int at) {
        return script.voterState(at).lists();
    }

    @Test
    void running_member_serves_until_it_has_left_so_another_one_may_crash_meanwhile() {
        MoveScript script = MoveScript.of(4);
        script.hold(".* transfer");
        assertThat(leave(script, 4)).isEqualTo("ok");
        script.advance(5_000);

        MoveTraffic traffic = startTrafficWithout(script, 3);
        script.advance(10_000);

        traffic.assertNothingFailed();
        script.release();
        script.start(3);
        traffic.assertNothingLostAmong(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leaver_that_is_stopped_after_the_command_is_not_waited_for(boolean hasMoveBegun) {
        MoveScript script = MoveScript.of(4);
        script.drop(".* transfer");
        assertThat(leave(script, 4)).isEqualTo("ok");
        if (hasMoveBegun) {
            script.await("the move", () -> script.topology(1).layout().isMoving());
        }
        MoveTraffic traffic = startTrafficWithout(script, 4);
        script.drop("");

        script.advance(20_000);

        assertThat(script.topology(1).memberIds()).isEqualTo(ids(1, 2, 3));
        traffic.assertNothingFailedAmong(1, 2, 3);
    }

    @Test
    void only_dead_member_leaves_immediately() {
        MoveScript script = MoveScript.of(4);
        script.crash(4);
        script.advance(DETECTION_MILLIS);

        assertThat(leave(script, 4)).isEqualTo("ok");

        assertThat(script.topology(1).memberIds()).isEqualTo(ids(1, 2, 3));
    }

    @Test
    void member_that_cannot_save_its_member_list_leaves_immediately() {
        MoveScript script = MoveScript.of(4);
        script.node(4).disk().replaceBy(new FaultyDisk());
        Record record = Versions.first("key", "writer", script.node(4).clock().wallMillis(), "v");
        script.command(4, new StorageMessages.Receive(List.of(record)));
        script.advance(DETECTION_MILLIS);
        assertThat(script.node(4).process().diagnosis().confirmed()).isEqualTo(Sickness.DIRECTORY_REPLACED);

        assertThat(leave(script, 4)).isEqualTo("ok");

        assertThat(script.topology(1).memberIds()).isEqualTo(ids(1, 2, 3));
    }

    @Test
    void two_nodes_join_while_a_member_is_dead_and_no_call_fails() {
        MoveScript script = MoveScript.of(4);
        MoveTraffic traffic = startTrafficWithout(script, 4);

        script.start(5, 6);
        awaitSwitchTo(script, 1, 2, 3, 4, 5, 6);

        assertThat(script.topology(1).layout().absentFromLast()).isEqualTo(ids(4));
        traffic.assertNothingFailed();
        script.start(4);
        traffic.assertNothingLostAmong(1, 2, 3, 4, 5, 6);
    }

    @Test
    void dead_zone_is_replaced_as_in_the_runbook_and_no_call_fails() {
        MoveScript script = MoveScript.ofThreeZones();
        MoveTraffic traffic = startTrafficWithout(script, 3, 6);

        script.configure("{\"node\":{\"zone\":\"z3\"}}", 7).start(7);
        script.await("the zone", () -> !script.topology(1).attributesOf("node7").isEmpty());
        assertThat(script.setLayout(1, members(1, 2, 4, 5, 7))).isEqualTo("ok");

        traffic.assertNothingFailedAmong(1, 2, 4, 5, 7);
        assertThat(script.topology(1).layout().last().leaving()).isEqualTo(ids(3, 6));
    }

    @Test
    void members_of_a_dead_zone_leave_one_after_the_other_and_no_call_fails() {
        MoveScript script = MoveScript.ofThreeZones();
        MoveTraffic traffic = startTrafficWithout(script, 3, 6);

        script.configure("{\"node\":{\"zone\":\"z3\"}}", 7).start(7);
        assertThat(leave(script, 3)).isEqualTo("ok");
        assertThat(leave(script, 6)).isEqualTo("ok");

        traffic.assertNothingFailedAmong(1, 2, 4, 5, 7);
        assertThat(script.topology(1).layout().last().leaving()).isEqualTo(ids(3, 6));
    }

    @Test
    void dead_member_leaves_by_a_move_although_a_newcomer_does_not_report_its_status_yet() {
        MoveScript script = MoveScript.of(5);
        MoveTraffic traffic = startTrafficWithout(script, 5);
        script.drop(".>6 status");
        script.start(6);
        script.await("the zone", () -> !script.topology(1).attributesOf("node6").isEmpty());

        assertThat(leave(script, 5)).isEqualTo("ok");

        assertThat(script.topology(1).isMember("node5")).as("until the switch").isTrue();
        script.drop("");
        traffic.assertNothingFailedAmong(1, 2, 3, 4, 6);
    }

    /** The newcomer counts as reachable when the leave is planned, and as down before it has reported. */
    @Test
    void dead_member_leaves_by_a_move_although_a_newcomer_turns_unreachable_during_the_plan() {
        MoveScript script = MoveScript.of(5);
        script.crash(5);
        script.advance(DETECTION_MILLIS);
        script.start(6);
        script.await(
                "the contact",
                () -> !script.topology(1).attributesOf("node6").isEmpty()
                        && script.node(1).process().coordinator().peers().reachable("node6"));
        script.hold("1>6 status");
        Future<String> left = script.send(1, new CoordinatorMessages.Leave("node5", false), EXCLUSION_MILLIS)
                .map("ok");
        script.await("the question", script::hasHeldCalls);

        script.crash(6);
        script.await(
                "the loss",
                () -> !script.node(1).process().coordinator().peers().reachable("node6"));
        script.release();

        assertThat(script.awaitOutcome(left)).isEqualTo("ok");

        assertThat(script.topology(1).isMember("node5")).as("until the switch").isTrue();
    }

    @Test
    void refusal_names_the_unresponsive_newcomer_and_not_the_dead_member_that_the_move_can_exclude() {
        MoveScript script = MoveScript.of(4);
        script.crash(4);
        script.advance(DETECTION_MILLIS);
        script.drop(".>5 status");
        script.start(5);

        assertThat(script.setLayout(1, members(1, 2, 3, 5)))
                .startsWith("unavailable: The layout change needs node5, which did not respond");
    }

    @Test
    void leave_with_one_member_dead_is_refused_while_the_status_of_a_running_one_is_missing() {
        MoveScript script = MoveScript.of(5);
        MoveTraffic traffic = startTrafficWithout(script, 5);
        script.drop("1>3 status");

        assertThat(leave(script, 4)).startsWith("member_conflict").contains("the status of node3", "--force");

        script.drop("");
        assertThat(leave(script, 4)).isEqualTo("ok");
        awaitSwitchTo(script, 1, 2, 3, 5);
        traffic.assertNothingFailed();
    }

    @Test
    void requests_during_a_move_run_after_it_unless_they_contradict_an_earlier_one() {
        MoveScript script = MoveScript.of(6);
        MoveTraffic traffic = new MoveTraffic(script);
        script.hold(".* transfer");
        assertThat(script.setLayout(1, members(1, 2, 3, 4, 5))).isEqualTo("ok");
        script.advanceTo(Stage.BEGUN);
        long first = script.topology(1).layout().version();

        assertThat(leave(script, 5)).isEqualTo("ok");
        assertThat(script.setLayout(2, quorum(null, null, 3))).isEqualTo("ok");
        assertThat(script.setLayout(2, quorum(null, 3, null))).startsWith("member_conflict: A conflicting");
        assertThat(script.setLayout(2, members(1, 2, 3, 5))).startsWith("member_conflict: A conflicting");
        assertThat(script.topology(1).layout().next().number()).isLessThanOrEqualTo(first + 1);
        assertThat(script.topology(1).layout().next().leaving()).isEqualTo(ids(6));
        script.release();

        traffic.assertNothingFailedAmong(1, 2, 3, 4);
        assertThat(script.topology(1).layout().last().leaving()).isEqualTo(ids(5));
        assertThat(script.layout(1).spec()).isEqualTo(new QuorumSpec(3, 2, 3));
    }

    @Test
    void write_that_a_leaver_acknowledged_is_on_w_replicas_although_its_successor_is_dead() {
        MoveScript script = MoveScript.of(4);
        String key = script.findKey(1, replicas -> !replicas.contains("node3"));
        script.crash(3);
        script.advance(EXCLUSION_MILLIS);
        script.injectWrite(key, "v", 2, 4);

        assertThat(leave(script, 4)).isEqualTo("ok");
        assertThat(script.topology(1).isMember("node4")).as("until the switch").isTrue();
        awaitSwitchTo(script, 1, 2, 3);

        assertThat(script.holders(key, "v", 1, 2)).containsExactly(1, 2);
    }

    @Test
    void member_that_missed_two_moves_serves_and_votes_while_another_one_is_dead() {
        MoveScript script = MoveScript.of(4);
        String key = script.findKey(1, replicas -> !replicas.contains("node3"));
        assertThat(script.client().put(1, key, "mine", IF_ABSENT)).isEqualTo(WRITTEN);
        String mark = script.voterState(3).voter().toString();
        script.crash(3);
        script.advance(EXCLUSION_MILLIS);
        script.start(5);
        awaitSwitchTo(script, 1, 2, 3, 4, 5);
        assertThat(script.setLayout(1, members(1, 2, 3))).isEqualTo("ok");
        awaitSwitchTo(script, 1, 2, 3);
        script.advance(DETECTION_MILLIS);
        assertThat(voterLists(script, 1).isSettled()).isTrue();

        script.crash(2, 4, 5);
        script.start(3);
        script.advance(DETECTION_MILLIS);

        assertThat(script.voterState(3).voter()).hasToString(mark);
        assertThat(script.client().get(3, key, LINEARIZABLE)).isEqualTo("mine");
        assertThat(script.client().put(3, key, "yours", IF_ABSENT)).startsWith("precondition_failed");
    }

    @Test
    void member_that_gained_keys_while_it_was_dead_serves_them_only_once_it_has_them() {
        MoveScript script = MoveScript.of(4);
        String gained = script.findKey(1, replicas -> !replicas.contains("node3"));
        String kept = script.findKey(1, replicas -> replicas.contains("node3"));
        assertThat(script.client().put(1, gained, "v", TO_ALL)).isEqualTo(WRITTEN);
        assertThat(script.client().put(1, kept, "v", TO_ALL)).isEqualTo(WRITTEN);
        leaveWhileDead(script, 4, 3);
        script.drop(ANTI_ENTROPY);
        script.hold(".* transfer");

        script.start(3);
        script.advance(DETECTION_MILLIS);

        assertThat(script.client().get(3, gained, FROM_ONE)).isEqualTo("v");
        script.drop("3>. fetch|" + ANTI_ENTROPY);
        assertThat(script.client().get(3, kept, FROM_ONE)).isEqualTo("v");
        script.crash(2);
        script.release();
        script.await("the keys", () -> !script.node(3).process().isReceiving());
        assertThat(script.client().get(3, gained, FROM_ONE)).isEqualTo("v");
    }

    @Test
    void member_that_missed_one_switch_serves_and_votes_at_once_however_many_elections_led_to_it() {
        MoveScript script = MoveScript.of(4);
        script.start(5);
        awaitSwitchTo(script, 1, 2, 3, 4, 5);
        script.advance(DETECTION_MILLIS);
        String kept = script.findKey(1, replicas -> replicas.containsAll(ids(2, 3)));
        assertThat(script.client().put(1, kept, "mine", IF_ABSENT)).isEqualTo(WRITTEN);
        script.crash(3);
        script.advance(EXCLUSION_MILLIS);
        script.hold(".* transfer");
        assertThat(script.setLayout(1, members(1, 2, 3, 4))).isEqualTo("ok");
        script.advanceTo(Stage.BEGUN);
        assertThat(script.cancel(1)).isEqualTo("ok");
        script.release();
        assertThat(leave(script, 5)).isEqualTo("ok");
        awaitSwitchTo(script, 1, 2, 3, 4);
        script.advance(DETECTION_MILLIS);
        script.crash(2, 5);
        script.drop(".* transfer");

        script.start(3);
        script.advance(DETECTION_MILLIS);

        assertThat(script.node(3).process().isReceiving()).isTrue();
        assertThat(script.client().get(3, kept)).isEqualTo("mine");
        assertThat(script.client().get(3, kept, LINEARIZABLE)).isEqualTo("mine");
        assertThat(script.client().put(3, kept, "yours", IF_ABSENT)).startsWith("precondition_failed");
    }

    @Test
    void leave_with_one_member_dead_is_refused_until_a_restarted_one_has_its_keys() {
        MoveScript script = MoveScript.of(6);
        script.crash(3);
        script.advance(EXCLUSION_MILLIS);
        assertThat(leave(script, 6)).isEqualTo("ok");
        awaitSwitchTo(script, 1, 2, 3, 4, 5);
        script.hold(".* transfer");
        script.start(3);
        script.crash(2);
        script.advance(EXCLUSION_MILLIS);

        assertThat(leave(script, 5)).startsWith("member_conflict").contains("from node2", "to node3", "--force");

        script.release();
        script.await("the keys", () -> !script.node(3).process().isReceiving());
        script.advance(DETECTION_MILLIS);
        assertThat(leave(script, 5)).isEqualTo("ok");
        awaitSwitchTo(script, 1, 2, 3, 4);
        assertThat(script.topology(1).layout().last().leaving()).isEqualTo(ids(5));
    }

    @Test
    void hint_of_a_lock_for_a_newcomer_outlasts_its_switch() {
        MoveScript script = new MoveScript(3)
                .configure("{\"limits\":{\"hintRecords\":100}}")
                .bootstrap();
        script.requestMoveTo(1, 2, 3, 4);
        script.copyButHoldSwitch();
        script.crash(4);
        List<String> keys = IntStream.range(0, 5).mapToObj(i -> "key" + i).toList();
        keys.forEach(key ->
                assertThat(script.client().put(1, key, "mine", IF_ABSENT)).isEqualTo(WRITTEN));
        script.release();
        awaitSwitchTo(script, 1, 2, 3, 4);
        String gained = script.findKey(1, replicas -> replicas.contains("node4"));
        assertThat(keys).contains(gained);

        assertThat(IntStream.of(1, 2, 3)
                        .mapToObj(at -> script.requestOrFail(at, new CoordinatorMessages.GetHints(gained))))
                .anySatisfy(hints -> assertThat(hints).containsKey("node4"));
    }

    /** Kills one of four members, and removes another by a move. */
    private static void leaveWhileDead(MoveScript script, int leaver, int dead) {
        script.crash(dead);
        script.advance(EXCLUSION_MILLIS);
        assertThat(leave(script, leaver)).isEqualTo("ok");
        awaitSwitchTo(
                script, IntStream.rangeClosed(1, 4).filter(n -> n != leaver).toArray());
    }

    @Test
    void member_that_lost_and_regained_a_key_while_it_was_dead_has_the_writes_in_between() {
        MoveScript script = MoveScript.of(3);
        script.crash(3);
        script.advance(EXCLUSION_MILLIS);
        script.start(4);
        awaitSwitchTo(script, 1, 2, 3, 4);
        String key = script.findKey(1, replicas -> !replicas.contains("node3"));
        assertThat(script.client().put(1, key, "v", TO_ALL)).isEqualTo(WRITTEN);
        assertThat(leave(script, 4)).isEqualTo("ok");
        awaitSwitchTo(script, 1, 2, 3);
        script.drop(ANTI_ENTROPY);

        script.start(3);
        script.advance(DETECTION_MILLIS);

        assertThat(script.client().get(3, key, FROM_ONE)).isEqualTo("v");
    }

    @Test
    void member_that_was_dead_while_n_fell_and_rose_again_has_the_writes_in_between() {
        MoveScript script = new MoveScript(4)
                .configure("{\"quorum\":{\"n\":4,\"w\":3,\"r\":3}}")
                .bootstrap();
        script.crash(3);
        script.advance(EXCLUSION_MILLIS);
        assertThat(script.setLayout(1, quorum(3, 2, 2))).isEqualTo("ok");
        awaitSwitchTo(script, 1, 2, 3, 4);
        String key = script.findKey(1, replicas -> !replicas.contains("node3"));
        assertThat(script.client().put(1, key, "v", TO_ALL)).isEqualTo(WRITTEN);
        assertThat(script.setLayout(1, quorum(4, 3, 3))).isEqualTo("ok");
        awaitSwitchTo(script, 1, 2, 3, 4);
        script.drop(ANTI_ENTROPY);

        script.start(3);
        script.advance(DETECTION_MILLIS);

        assertThat(script.client().get(3, key, FROM_ONE)).isEqualTo("v");
    }

    @Test
    void member_that_gained_keys_while_it_was_dead_inherits_their_floor_and_horizon() {
        MoveScript script = new MoveScript(4).configure(MoveScript.PURGING).bootstrap();
        long now = script.node(1).clock().wallMillis();
        PurgeHorizon purged = new PurgeHorizon(horizon(script, 1).sinceMillis(), now - 2, now - 1);
        leaveWhileDead(script, 4, 3);
        script.requestOrFail(1, new StorageMessages.InheritPurgeHorizon(purged));
        script.requestOrFail(2, new StorageMessages.InheritPurgeHorizon(purged));

        script.start(3);
        script.advance(DETECTION_MILLIS);

        assertThat(horizon(script, 3).tombstonesMillis()).isEqualTo(purged.tombstonesMillis());
        assertThat(horizon(script, 3).reservedMillis()).isEqualTo(purged.reservedMillis());
    }

    private static PurgeHorizon horizon(MoveScript script, int at) {
        return script.requestOrFail(at, new StorageMessages.GetPurgeHorizon());
    }

    @Test
    void hint_of_a_lock_does_not_reach_a_member_that_lost_and_regained_the_key() {
        MoveScript script = new MoveScript(3)
                .configure("{\"limits\":{\"hintRecords\":100}}")
                .bootstrap();
        script.crash(3);
        script.advance(EXCLUSION_MILLIS);
        List<String> keys = IntStream.range(0, 20).mapToObj(i -> "key" + i).toList();
        keys.forEach(key ->
                assertThat(script.client().put(1, key, "mine", IF_ABSENT)).isEqualTo(WRITTEN));
        script.start(4);
        awaitSwitchTo(script, 1, 2, 3, 4);
        String lost = script.findKey(1, replicas -> !replicas.contains("node3"));
        String kept = script.findKey(1, replicas -> replicas.contains("node3"));
        assertThat(keys).contains(lost, kept);
        assertThat(leave(script, 4)).isEqualTo("ok");
        awaitSwitchTo(script, 1, 2, 3);
        // Until its transfer ends, the member has no promise floor that would refuse the lock after a purge.
        script.drop(".* transfer|" + ANTI_ENTROPY);

        script.start(3);
        script.await("the hints", () -> script.node(3).storedRecord(kept) != null);
        script.advance(EXCLUSION_MILLIS);

        assertThat(script.node(3).storedRecord(lost)).isNull();
    }

    @Test
    void newcomer_that_died_at_its_switch_and_missed_the_next_move_serves_while_another_member_is_dead() {
        MoveScript script = MoveScript.of(4);
        script.requestMoveTo(1, 2, 3, 4, 5);
        script.copyButHoldSwitch();
        script.crash(5);
        script.release();
        awaitSwitchTo(script, 1, 2, 3, 4, 5);
        script.advance(EXCLUSION_MILLIS);
        assertThat(leave(script, 4)).isEqualTo("ok");
        awaitSwitchTo(script, 1, 2, 3, 5);
        String key = script.findKey(1, replicas -> !replicas.contains("node3"));
        assertThat(script.client().put(1, key, "v")).isEqualTo(WRITTEN);
        script.crash(2);

        script.start(5);
        script.await(
                "the keys",
                () -> script.topology(5).isMember("node5")
                        && !script.node(5).process().isReceiving());
        script.advance(DETECTION_MILLIS);

        assertThat(script.client().get(5, key)).isEqualTo("v");
    }

    @Test
    void member_that_cannot_finish_receiving_leaves_immediately_and_frees_the_move_that_waits_for_it() {
        MoveScript script = MoveScript.of(3);
        script.drop("4>. transfer");
        assertThat(join(script, 4)).isEqualTo("ok");
        script.start(4, 5);
        script.advance(EXCLUSION_MILLIS);
        assertThat(script.moveStatus(1).waitsFor()).isEqualTo(ids(4));

        assertThat(leave(script, 4)).isEqualTo("ok");

        assertThat(script.topology(1).isMember("node4")).isFalse();
        awaitSwitchTo(script, 1, 2, 3, 5);
    }

    @Test
    void change_blocked_by_a_member_that_never_started_names_that_member() {
        MoveScript script = MoveScript.of(4);
        assertThat(join(script, 5)).isEqualTo("ok");
        script.advance(EXCLUSION_MILLIS);

        assertThat(script.setLayout(1, members(1, 2, 3, 4)))
                .startsWith("unavailable")
                .contains("node5");
        assertThat(leave(script, 5)).isEqualTo("ok");
        script.awaitMembers(1, 2, 3, 4);
    }

    @Test
    void leave_that_would_make_an_earlier_one_impossible_is_refused() {
        MoveScript script = MoveScript.of(4);
        script.hold(".* transfer");
        assertThat(script.setLayout(1, members(1, 2, 3))).isEqualTo("ok");

        assertThat(leave(script, 3)).startsWith("member_conflict").contains("n=3 needs 3 members", "--force");

        script.release();
        script.awaitMembers(1, 2, 3);
    }

    @Test
    void cancelled_change_leaves_no_voter_lists_behind_for_a_dead_member() {
        MoveScript script = MoveScript.of(4);
        script.crash(4);
        script.advance(EXCLUSION_MILLIS);
        script.hold(".* transfer");
        assertThat(script.setLayout(1, members(1, 2, 3))).isEqualTo("ok");
        script.advanceTo(Stage.BEGUN);

        assertThat(script.cancel(1)).isEqualTo("ok");
        script.advance(DETECTION_MILLIS);

        assertThat(voterLists(script, 1).lists()).hasSize(1);
    }

    @Test
    void move_keeps_its_copied_data_and_continues_when_a_member_dies() {
        MoveScript script = MoveScript.withSlowTicks(4).bootstrap();
        String key = script.findKey(1, replicas -> !replicas.contains("node3"));
        script.hold(".* transfer");
        assertThat(script.setLayout(1, members(1, 2, 3))).isEqualTo("ok");
        script.await("the move", () -> script.topology(1).layout().isMoving());
        long number = script.topology(1).layout().next().number();
        script.crash(3);
        script.release();
        script.advance(TimeUnit.MINUTES.toMillis(15) - 2_000);
        assertThat(script.moveStatus(1).detail()).contains("up to a minute for node3");
        script.drop(".* (replicate|digests|bucket-digests|fetch)");
        script.injectWrite(key, "v", 2, 4);

        awaitSwitchTo(script, 1, 2, 3);

        assertThat(script.topology(1).layout().last().number()).isEqualTo(number);
        assertThat(script.holders(key, "v", 1, 2)).containsExactly(1, 2);
    }

    @Test
    void without_quorums_a_move_is_refused_and_a_dead_member_leaves_immediately() {
        MoveScript script = MoveScript.of(5);
        script.crash(4, 5);
        script.advance(DETECTION_MILLIS);

        assertThat(script.setLayout(1, members(1, 2, 3)))
                .startsWith("unavailable")
                .contains("node4 and node5");
        assertThat(leave(script, 5)).isEqualTo("ok");
        assertThat(script.topology(1).memberIds()).isEqualTo(ids(1, 2, 3, 4));
    }

    @Test
    void two_immediate_joins_with_one_member_dead_do_not_wait_for_each_other() {
        MoveScript script = MoveScript.of(4);
        MoveTraffic traffic = startTrafficWithout(script, 4);
        assertThat(join(script, 5)).isEqualTo("ok");
        assertThat(join(script, 6)).isEqualTo("ok");

        script.start(5, 6);

        script.await(
                "the keys", () -> script.node(5).canVote() && script.node(6).canVote());
        script.start(4);
        traffic.assertNothingLostAmong(1, 2, 3, 4, 5, 6);
    }

    @Test
    void immediate_join_asks_no_member_that_cannot_hold_its_keys() {
        MoveScript script =
                new MoveScript(6).configure("{\"cluster\":{\"vnodes\":1}}").bootstrap();
        join(script, 7);
        long before = script.cluster().calls("transfer");

        script.start(7);
        script.awaitMembers(1, 2, 3, 4, 5, 6, 7);

        // With one token each, the newcomer takes over three ranges, whose former replicas are five of the six members.
        assertThat(script.cluster().calls("transfer") - before).isEqualTo(5);
    }

    @Test
    void member_that_lost_a_key_while_it_was_dead_does_not_resurrect_it_after_its_delete() {
        MoveScript script = new MoveScript(3).configure(MoveScript.PURGING).bootstrap();
        for (int i = 0; i < 10; i++) {
            script.injectWrite("key" + i, "v", 1, 2, 3);
        }
        script.crash(3);
        script.start(4, 5);
        awaitSwitchTo(script, 1, 2, 3, 4, 5);
        String key = script.findKey(1, replicas -> !replicas.contains("node3"));
        assertThat(script.client().delete(1, key)).isEqualTo(WRITTEN);
        script.advance((SimSettings.SHORT_KEEP_SECONDS + 20) * 1_000L);

        script.start(3);
        assertThat(script.holders(key, "v", 3)).containsExactly(3);
        script.await("the cleanup", () -> script.node(3).storedRecord(key) == null);

        assertThat(script.client().get(3, key, FROM_ALL)).isEqualTo(ABSENT);
    }
}

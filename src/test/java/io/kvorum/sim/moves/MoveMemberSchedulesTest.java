package io.kvorum.sim.moves;

import static io.kvorum.sim.moves.MoveClient.IF_ABSENT;
import static io.kvorum.sim.moves.MoveClient.WRITTEN;
import static io.kvorum.sim.moves.MoveScript.ids;
import static io.kvorum.sim.moves.MoveScript.quorum;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cluster.Member;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.moves.MoveScript.Stage;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Membership commands and disk losses just before and just after the switch from members 1, 2, 3 to 1, 2, 4. */
@Tag("long")
class MoveMemberSchedulesTest {
    private final MoveScript script = MoveScript.of(3);
    private final MoveTraffic traffic = new MoveTraffic(script);

    private void moveUntil(boolean switched) {
        script.requestMoveTo(1, 2, 4);
        script.copyButHoldSwitch();
        if (switched) {
            script.release();
            script.advanceTo(Stage.SWITCHED);
        }
    }

    @ParameterizedTest
    @CsvSource({"2, false", "2, true", "4, false", "4, true"})
    void nothing_is_lost_when_a_replica_of_the_next_layout_loses_its_disk(int victim, boolean switched) {
        moveUntil(switched);
        script.restartOnEmptyDisk(victim);
        // The held proposal is never delivered, and the next one takes the lost disk into account.
        script.hold("");

        traffic.assertNothingLostAmong(1, 2, 4);
    }

    @Test
    void nothing_is_lost_when_the_newcomer_loses_its_disk_after_the_switch_was_proposed() {
        script.requestMoveTo(1, 2, 4);
        script.advanceTo(Stage.SWITCH_PROPOSED);
        script.restartOnEmptyDisk(4);

        traffic.assertNothingLostAmong(1, 2, 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothing_is_lost_when_a_member_of_the_next_layout_is_forced_to_leave(boolean switched) {
        script.requestMoveTo(1, 2, 4, 5);
        script.copyButHoldSwitch();
        if (switched) {
            script.release();
            script.advanceTo(Stage.SWITCHED);
        }
        assertThat(script.command(3, new CoordinatorMessages.Leave("node2", true)))
                .isEqualTo("ok");
        script.release();

        traffic.assertNothingLostAmong(1, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothing_is_lost_when_the_operator_adds_a_member_without_a_move(boolean switched) {
        moveUntil(switched);
        Member fifth = new Member("node5", SimSettings.address("node5"));
        assertThat(script.command(2, new CoordinatorMessages.Join(fifth))).isEqualTo("ok");
        script.release();
        script.start(5);

        traffic.assertNothingLostAmong(1, 2, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void no_request_fails_when_another_node_asks_to_join(boolean switched) {
        moveUntil(switched);
        script.start(5);
        script.release();

        traffic.assertNothingFailedAmong(1, 2, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unnecessary_confirmation_changes_nothing(boolean switched) {
        moveUntil(switched);
        assertThat(script.command(1, new CoordinatorMessages.Confirm())).isEqualTo("ok");
        script.release();

        traffic.assertNothingFailedAmong(1, 2, 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void confirmation_after_the_death_of_most_voters_keeps_the_layout(boolean switched) {
        script.start(4, 5);
        script.awaitMembers(1, 2, 3, 4, 5);
        assertThat(script.setLayout(1, quorum(null, null, 3))).isEqualTo("ok");
        script.awaitMembers(1, 2, 3, 4, 5);
        script.hold(".* transfer");
        assertThat(script.setLayout(1, quorum(2, 2, 1))).isEqualTo("ok");
        script.advanceTo(Stage.BEGUN);
        if (switched) {
            script.release();
            script.await(
                    "the switch", () -> script.topology(1).layout().quorum().n() == 2);
        }
        script.drop(".* prepare");
        for (String id : ids(3, 4, 5)) {
            assertThat(script.command(1, new CoordinatorMessages.Leave(id, true)))
                    .isEqualTo("ok");
        }
        script.release();
        script.await(
                "the keys",
                () -> !script.node(1).process().isReceiving()
                        && !script.node(2).process().isReceiving());
        script.crash(3, 4, 5);
        script.drop("");

        assertThat(script.command(1, new CoordinatorMessages.Confirm())).isEqualTo("ok");
        assertThat(script.layout(1).spec()).isEqualTo(switched ? new QuorumSpec(2, 2, 1) : new QuorumSpec(3, 2, 3));
        traffic.assertNothingLostAmong(1, 2);
        assertThat(script.layout(2).spec()).isEqualTo(new QuorumSpec(2, 2, 1));
        assertThat(script.client().put(2, "lock", "mine", IF_ABSENT)).isEqualTo(WRITTEN);
    }

    @Test
    void move_is_aborted_when_a_next_replica_loses_only_its_settled_list() throws IOException {
        script.requestMoveTo(1, 2, 4);
        script.hold("4>. transfer");
        script.advanceTo(Stage.COPYING);
        script.await("the move at node 2", () -> script.topology(2).layout().isMoving());
        script.crash(2);
        script.node(2).disk().delete("settled.json");
        script.start(2);
        script.release();

        traffic.assertNothingLostAmong(1, 2, 4);
    }
}

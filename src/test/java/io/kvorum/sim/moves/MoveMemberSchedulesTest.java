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
        script.wish(1, 2, 4);
        script.copyButHoldSwitch();
        if (switched) {
            script.release();
            script.reach(Stage.SWITCHED);
        }
    }

    @ParameterizedTest
    @CsvSource({"2, false", "2, true", "4, false", "4, true"})
    void next_replica_loses_its_disk(int loser, boolean switched) {
        moveUntil(switched);
        script.restartOnEmptyDisk(loser);
        // The held proposal is never delivered, and the next one takes the lost disk into account.
        script.hold("");

        traffic.assertNothingLostAmong(1, 2, 4);
    }

    @Test
    void newcomer_that_lost_its_copies_is_switched_to_by_a_proposal_from_before() {
        script.wish(1, 2, 4);
        script.reach(Stage.SWITCH_PROPOSED);
        script.restartOnEmptyDisk(4);

        traffic.assertNothingLostAmong(1, 2, 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void member_that_was_to_stay_is_let_go(boolean switched) {
        script.wish(1, 2, 4, 5);
        script.copyButHoldSwitch();
        if (switched) {
            script.release();
            script.reach(Stage.SWITCHED);
        }
        assertThat(script.command(3, new CoordinatorMessages.Leave("node2", true)))
                .isEqualTo("ok");
        script.release();

        traffic.assertNothingLostAmong(1, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void operator_joins_a_member_at_once(boolean switched) {
        moveUntil(switched);
        Member fifth = new Member("node5", SimSettings.address("node5"));
        assertThat(script.command(2, new CoordinatorMessages.Join(fifth))).isEqualTo("ok");
        script.release();
        script.start(5);

        traffic.assertNothingLostAmong(1, 2, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void another_node_asks_to_join(boolean switched) {
        moveUntil(switched);
        script.start(5);
        script.release();

        traffic.assertNothingFailedAmong(1, 2, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void confirmation_that_nothing_needs_changes_nothing(boolean switched) {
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
        assertThat(script.set(1, quorum(null, null, 3))).isEqualTo("ok");
        script.awaitMembers(1, 2, 3, 4, 5);
        script.hold(".* transfer");
        assertThat(script.set(1, quorum(2, 2, 1))).isEqualTo("ok");
        script.reach(Stage.BEGUN);
        if (switched) {
            script.release();
            script.until(
                    "the switch", () -> script.topology(1).layout().quorum().n() == 2);
        }
        script.drop(".* prepare");
        for (String id : ids(3, 4, 5)) {
            assertThat(script.command(1, new CoordinatorMessages.Leave(id, true)))
                    .isEqualTo("ok");
        }
        script.release();
        script.until(
                "the keys",
                () -> !script.node(1).process().isReceiving()
                        && !script.node(2).process().isReceiving());
        script.kill(3, 4, 5);
        script.drop("");

        assertThat(script.command(1, new CoordinatorMessages.Confirm())).isEqualTo("ok");
        assertThat(script.layout(1).spec()).isEqualTo(switched ? new QuorumSpec(2, 2, 1) : new QuorumSpec(3, 2, 3));
        traffic.assertNothingLostAmong(1, 2);
        assertThat(script.layout(2).spec()).isEqualTo(new QuorumSpec(2, 2, 1));
        assertThat(script.client().put(2, "lock", "mine", IF_ABSENT)).isEqualTo(WRITTEN);
    }

    @Test
    void next_replica_that_keeps_its_mark_but_lacks_its_settled_list_has_the_move_called_off() throws IOException {
        script.wish(1, 2, 4);
        script.hold("4>. transfer");
        script.reach(Stage.COPYING);
        script.until("the move at node 2", () -> script.topology(2).layout().isMoving());
        script.kill(2);
        script.node(2).disk().delete("settled.json");
        script.start(2);
        script.release();

        traffic.assertNothingLostAmong(1, 2, 4);
    }
}

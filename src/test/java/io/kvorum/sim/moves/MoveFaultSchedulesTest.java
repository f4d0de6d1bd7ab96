package io.kvorum.sim.moves;

import static io.kvorum.sim.moves.MoveClient.IF_ABSENT;
import static io.kvorum.sim.moves.MoveClient.WRITTEN;
import static io.kvorum.sim.moves.MoveScript.ids;
import static io.kvorum.sim.moves.MoveScript.partitionAround;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.sim.moves.MoveScript.Stage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Crashes, partitions and cancels at each stage of a move from members 1, 2, 3 to 1, 2, 4. Node 1 is the proposer. */
@Tag("medium")
class MoveFaultSchedulesTest {
    /** Long enough for calls to time out, and for the other voters to hold an election. */
    private static final long OUTAGE_MILLIS = 1_200;

    private static final String TOO_LATE =
            "member_conflict: It is too late to cancel: the cluster has already switched";

    private final MoveScript script = MoveScript.of(3);
    private final MoveTraffic traffic = new MoveTraffic(script);

    private void moveUntil(Stage stage) {
        script.requestMoveTo(1, 2, 4);
        script.advanceTo(stage);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void move_completes_after_a_crash_of_the_proposer_and_the_newcomer(Stage stage) {
        moveUntil(stage);
        script.crash(1, 4);
        script.advance(OUTAGE_MILLIS);
        script.start(1, 4);

        traffic.assertNothingLostAmong(1, 2, 4);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void move_completes_after_a_partition_between_the_proposer_and_the_other_voters(Stage stage) {
        moveUntil(stage);
        script.drop(partitionAround("14"));
        script.advance(OUTAGE_MILLIS);
        script.drop("");

        traffic.assertNothingLostAmong(1, 2, 4);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void all_nodes_agree_on_the_outcome_of_a_cancel(Stage stage) {
        boolean isTooLate = stage.compareTo(Stage.SWITCH_PROPOSED) >= 0;
        script.hold(isTooLate ? "" : ".* transfer");
        moveUntil(stage);
        assertThat(script.cancel(2)).startsWith(isTooLate ? TOO_LATE : "ok");
        script.release();

        traffic.assertNothingFailedAmong(1, 2, isTooLate ? 4 : 3);
    }

    @Test
    void switch_that_only_its_proposer_knows_outlives_the_proposer_and_a_cancel() {
        moveUntil(Stage.SWITCH_PROPOSED);
        script.drop("1>. (?!elect).*|.>1 .*|[23]>. prepare");
        script.advanceTo(Stage.SWITCHED);
        script.crash(1);
        assertThat(script.topology(2).layout().isMoving()).isTrue();
        script.drop("");

        assertThat(script.cancel(2))
                .startsWith(TOO_LATE)
                .containsPattern("to the new layout [(]members: node1, node2, node4[;)]");
        assertThat(script.topology(2).memberIds()).isEqualTo(ids(1, 2, 4));
        assertThat(script.cancel(2)).as("with nothing under way").isEqualTo("ok");
        script.start(1);
        traffic.assertNothingLostAmong(1, 2, 4);
    }

    @Test
    void minority_of_the_voters_does_not_switch_while_the_majority_cancels() {
        moveUntil(Stage.BEGUN);
        // Only node 1 learns that the transfer is done.
        script.drop("4>[23] voters|[23]>4 voters");
        script.copyButHoldSwitch();
        script.drop(partitionAround("14"));
        script.hold("");
        assertThat(script.cancel(2)).isEqualTo("ok");

        assertThat(script.client().put(2, "lock", "majority", IF_ABSENT)).isEqualTo(WRITTEN);
        assertThat(script.client().put(1, "lock", "minority", IF_ABSENT)).isNotEqualTo(WRITTEN);
        script.drop("");
        traffic.assertNothingLostAmong(1, 2, 3);
    }

    @Test
    void minority_of_the_voters_does_not_cancel_while_the_majority_switches() {
        script.requestMoveTo(1, 2, 4);
        script.copyButHoldSwitch();
        script.drop(partitionAround("3"));
        script.release();

        assertThat(script.cancel(3)).startsWith("outcome_unknown");
        script.drop("");
        traffic.assertNothingLostAmong(1, 2, 4);
    }

    @Test
    void move_does_not_begin_while_a_member_may_be_restarting() {
        script.requestMoveTo(1, 2, 4);
        script.crash(3);
        script.advance(2_000);

        assertThat(script.topology(1).layout().isMoving()).isFalse();
        assertThat(script.moveStatus(1).waitsFor()).isEqualTo(ids(3));
        script.start(3);
        traffic.assertNothingLostAmong(1, 2, 4);
    }

    @Tag("long")
    @Test
    void move_whose_next_layout_lacks_a_quorum_is_aborted_and_begins_again() {
        script.requestMoveTo(1, 4, 5);
        script.advanceTo(Stage.COPYING);
        script.crash(4, 5);
        script.advance(1_000);
        assertThat(script.client().put(1, "key", "early")).startsWith("write_quorum_unavailable");

        script.advance(4_000);
        assertThat(script.client().put(1, "key", "late")).isEqualTo(WRITTEN);
        script.start(4, 5);
        traffic.assertNothingLostAmong(1, 4, 5);
        assertThat(script.client().get(5, "key")).isEqualTo("late");
    }
}

package io.kvorum.sim.moves;

import static io.kvorum.sim.moves.MoveClient.WRITTEN;
import static io.kvorum.sim.moves.MoveScript.ids;
import static io.kvorum.sim.moves.MoveScript.members;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Move;
import io.kvorum.sim.moves.MoveScript.Stage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes go down while a move is copying data. The tests check how long the move waits for them, and that it keeps what
 * it has copied.
 */
@Tag("long")
class MoveRebootSchedulesTest {
    private static final long REBOOT_MILLIS = 70_000;
    /** The time that pings need to detect that a node is down or back. */
    private static final long DETECTION_MILLIS = 2_000;

    private static final String TRANSFERS = ".* transfer";

    private MoveScript script;
    private Move move;
    private int newcomer;
    /** A key that only the newcomer stores. It would be lost if the move started over. */
    private String copiedKey;

    /**
     * Begins a move to these members, of which the last is new. That node gets one key, and all transfers are dropped.
     */
    private void beginMove(MoveScript started, int... members) {
        script = started;
        newcomer = members[members.length - 1];
        script.requestMoveTo(members);
        script.drop(TRANSFERS);
        script.advanceTo(Stage.COPYING);
        script.advance(DETECTION_MILLIS);
        move = script.topology(1).layout().next();
        copiedKey = keyOfNewcomer("copied");
        script.injectWrite(copiedKey, "v", newcomer);
    }

    private String keyOfNewcomer(String prefix) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> prefix + i)
                .filter(key -> script.layout(1).next().replicas(key).containsAll(ids(newcomer)))
                .findFirst()
                .orElseThrow();
    }

    private void reboot(int... nodes) {
        reboot(script::advance, nodes);
    }

    /**
     * Takes the nodes down for {@link #REBOOT_MILLIS}.
     *
     * @param wait runs the simulation for the given milliseconds
     */
    private void reboot(LongConsumer wait, int... nodes) {
        script.crash(nodes);
        script.advance(DETECTION_MILLIS);
        wait.accept(REBOOT_MILLIS - DETECTION_MILLIS);
        script.start(nodes);
        script.advance(DETECTION_MILLIS);
    }

    private void assertSameMoveEndsWith(int... members) {
        script.drop("");
        script.awaitMembers(members);
        ElectedLayout layout = script.topology(newcomer).layout();
        assertThat(layout.last()).isEqualTo(move);
        assertThat(layout.absentFromLast()).isEmpty();
        assertThat(script.holders(copiedKey, "v", newcomer)).containsExactly(newcomer);
    }

    @Test
    void move_goes_on_without_a_leaver_that_reboots() {
        MoveScript started = MoveScript.of(3);
        MoveTraffic traffic = new MoveTraffic(started);
        beginMove(started, 1, 2, 4);

        reboot(traffic::slowDownFor, 3);

        script.drop("");
        traffic.assertNothingLostAmong(1, 2, 4);
        ElectedLayout layout = script.topology(newcomer).layout();
        assertThat(layout.last()).isEqualTo(move);
        assertThat(layout.absentFromLast()).isEqualTo(ids(3));
    }

    /** Node 1 proposes, 2 stays and 4 joins. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void move_waits_through_the_reboot_of_any_node_that_it_keeps(int node) {
        MoveScript started = MoveScript.of(3);
        MoveTraffic traffic = new MoveTraffic(started);
        beginMove(started, 1, 2, 4);

        reboot(traffic::slowDownFor, node);

        assertSameMoveEndsWith(1, 2, 4);
        traffic.assertNothingLostAmong(1, 2, 4);
    }

    @Test
    void move_waits_through_reboots_of_all_nodes_in_turn_at_new_addresses() {
        MoveScript started = MoveScript.of(3);
        MoveTraffic traffic = new MoveTraffic(started);
        beginMove(started, 1, 2, 3, 4);

        for (int node = 4; node >= 1; node--) {
            script.changeAddress(node);
            reboot(traffic::slowDownFor, node);
        }

        assertSameMoveEndsWith(1, 2, 3, 4);
        traffic.assertNothingLostAmong(1, 2, 3, 4);
    }

    /** While one member is dead, the others cannot record that they have settled after the leave. */
    @Test
    void source_that_restarts_after_a_leave_and_a_change_of_address_still_delivers() {
        script = MoveScript.of(5);
        script.crash(5);
        assertThat(script.command(1, new CoordinatorMessages.Leave("node4", true)))
                .isEqualTo("ok");
        script.advance(10_000);
        beginMove(script, 1, 2, 3, 5, 6);
        assertThat(script.topology(1).mayStillHandOver("node4")).isTrue();

        script.changeAddress(2);
        script.start(2);
        script.advance(DETECTION_MILLIS);
        script.crash(3);
        script.start(3);
        script.drop("");

        script.await("the switch", () -> move.equals(script.topology(1).layout().last()));
    }

    @Test
    void move_outlasts_a_power_loss_of_all_nodes_that_return_at_different_times() {
        beginMove(MoveScript.of(3), 1, 2, 3, 4);
        script.crash(1, 2, 3, 4);

        script.start(1, 2);
        script.advance(40_000);
        script.start(3);
        reboot(4);

        assertSameMoveEndsWith(1, 2, 3, 4);
    }

    @Test
    void move_is_aborted_a_minute_after_a_power_loss_if_it_still_fails_requests() {
        beginMove(MoveScript.of(3), 1, 2, 3, 4);
        script.crash(1, 2, 3, 4);

        script.start(1, 2);
        script.advance(REBOOT_MILLIS);

        assertThat(script.topology(1).layout().isMoving()).isFalse();
        assertThat(script.client().put(1, copiedKey, "w")).isEqualTo(WRITTEN);
    }

    @Test
    void move_waits_for_members_without_which_the_current_layout_lacks_quorums_too() {
        beginMove(MoveScript.of(5), 1, 2, 3, 4, 5, 6);

        reboot(4, 5);

        assertSameMoveEndsWith(1, 2, 3, 4, 5, 6);
    }

    @Test
    void move_warns_and_is_aborted_after_an_hour_without_its_newcomer() {
        beginMove(MoveScript.withSlowTicks(3).bootstrap(), 1, 2, 3, 4);
        script.crash(4);

        script.advance(TimeUnit.MINUTES.toMillis(58) + 30_000);
        assertThat(script.topology(1).layout().next()).isEqualTo(move);
        assertThat(script.moveStatus(1).detail())
                .contains("up to 2 minutes for node4", "is called off", "kvorum cluster leave");

        script.await("the last minute", () -> script.moveStatus(1).detail().contains("up to a minute"));
        script.await("the end of the move", () -> !script.topology(1).layout().isMoving());
        script.start(4);
        script.await("the reset", () -> script.node(4).storedRecord(copiedKey) == null);
    }

    @Test
    void move_is_aborted_after_a_minute_without_a_newcomer_that_the_operator_has_excluded() {
        script = MoveScript.of(3);
        script.drop(TRANSFERS);
        script.start(4);
        script.advanceTo(Stage.COPYING);
        script.crash(4);
        script.advance(DETECTION_MILLIS);

        assertThat(script.setLayout(1, members(1, 2, 3))).isEqualTo("ok");

        script.awaitMembers(1, 2, 3);
        assertThat(script.topology(1).joining()).isEmpty();
    }

    @Test
    void removing_a_dead_one_of_three_members_keeps_the_move_that_adds_a_fourth() {
        beginMove(MoveScript.of(3), 1, 2, 3, 4);
        script.crash(3);
        script.advance(DETECTION_MILLIS);

        assertThat(script.command(1, new CoordinatorMessages.Leave("node3", false)))
                .isEqualTo("ok");

        script.drop("");
        script.await("the switch", () -> move.equals(script.topology(1).layout().last()));
        script.awaitMembers(1, 2, 4);
        assertThat(script.holders(copiedKey, "v", 4)).containsExactly(4);
    }

    @Test
    void node_that_asks_to_join_while_no_move_could_begin_waits_for_the_running_one() {
        beginMove(new MoveScript(3).configure("{\"quorum\":{\"w\":1}}").bootstrap(), 1, 2, 3, 4);
        script.crash(3);
        script.advance(DETECTION_MILLIS);

        script.start(5);
        script.advance(DETECTION_MILLIS);

        assertThat(script.topology(1).isJoining("node5")).isTrue();
        assertThat(script.topology(1).layout().next()).isEqualTo(move);
        script.start(3);
        script.drop("");
        script.awaitMembers(1, 2, 3, 4, 5);
    }

    /** Of three founders, one hands the key over. A single founder keeps it, because N rises. */
    @ParameterizedTest
    @ValueSource(ints = {3, 1})
    void newcomer_gets_the_writes_that_it_missed_after_its_copy(int founders) {
        int slow = founders + 1;
        int[] members = IntStream.rangeClosed(1, founders + 2).toArray();
        beginMove(MoveScript.of(founders), members);
        String missed = keyOfNewcomer("missed");
        // Both newcomers copy, but the switch waits for the report of one.
        script.drop(slow + ">. voters|.>" + slow + " voters");
        script.advance(10_000);
        script.injectWrite(missed, "v", IntStream.rangeClosed(1, founders).toArray());
        // Let the anti-entropy runs that follow startup finish before the switch.
        script.advance(30_000);
        assertThat(script.node(newcomer).storedRecord(missed)).isNull();

        assertSameMoveEndsWith(members);

        script.await("the repair", () -> script.node(newcomer).storedRecord(missed) != null);
    }
}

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
    private static final long NOTICED_MILLIS = 2_000;

    private static final String COPY = ".* transfer";

    private MoveScript script;
    private Move move;
    private int newcomer;
    /** A key that only the newcomer stores. It would be lost if the move started over. */
    private String copied;

    /**
     * Begins a move to these members, of which the last is new. That node gets one key, and all transfers are dropped.
     */
    private void beginMove(MoveScript founded, int... members) {
        script = founded;
        newcomer = members[members.length - 1];
        script.wish(members);
        script.drop(COPY);
        script.reach(Stage.COPYING);
        script.pass(NOTICED_MILLIS);
        move = script.topology(1).layout().next();
        copied = keyOfNewcomer("copied");
        script.plant(copied, "v", newcomer);
    }

    private String keyOfNewcomer(String prefix) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> prefix + i)
                .filter(key -> script.layout(1).next().replicas(key).containsAll(ids(newcomer)))
                .findFirst()
                .orElseThrow();
    }

    private void reboot(int... nodes) {
        reboot(script::pass, nodes);
    }

    /**
     * Takes the nodes down for {@link #REBOOT_MILLIS}.
     *
     * @param wait runs the simulation for the given milliseconds
     */
    private void reboot(LongConsumer wait, int... nodes) {
        script.kill(nodes);
        script.pass(NOTICED_MILLIS);
        wait.accept(REBOOT_MILLIS - NOTICED_MILLIS);
        script.start(nodes);
        script.pass(NOTICED_MILLIS);
    }

    private void assertSameMoveEndsWith(int... members) {
        script.drop("");
        script.awaitMembers(members);
        ElectedLayout layout = script.topology(newcomer).layout();
        assertThat(layout.last()).isEqualTo(move);
        assertThat(layout.absentFromLast()).isEmpty();
        assertThat(script.holders(copied, "v", newcomer)).containsExactly(newcomer);
    }

    /** Node 1 proposes, 2 stays, 3 leaves and 4 joins. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void move_waits_through_the_reboot_of_any_node(int node) {
        MoveScript founded = MoveScript.of(3);
        MoveTraffic traffic = new MoveTraffic(founded);
        beginMove(founded, 1, 2, 4);

        reboot(traffic::slowDownFor, node);

        assertSameMoveEndsWith(1, 2, 4);
        traffic.assertNothingLostAmong(1, 2, 4);
    }

    @Test
    void move_waits_through_reboots_of_all_nodes_in_turn_at_new_addresses() {
        MoveScript founded = MoveScript.of(3);
        MoveTraffic traffic = new MoveTraffic(founded);
        beginMove(founded, 1, 2, 3, 4);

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
        script.kill(5);
        assertThat(script.command(1, new CoordinatorMessages.Leave("node4", true)))
                .isEqualTo("ok");
        script.pass(10_000);
        beginMove(script, 1, 2, 3, 5, 6);
        assertThat(script.topology(1).mayStillHandOver("node4")).isTrue();

        script.changeAddress(2);
        script.start(2);
        script.pass(NOTICED_MILLIS);
        script.kill(3);
        script.start(3);
        script.drop("");

        script.until("the switch", () -> move.equals(script.topology(1).layout().last()));
    }

    @Test
    void move_outlasts_a_power_loss_of_all_nodes_that_return_at_different_times() {
        beginMove(MoveScript.of(3), 1, 2, 3, 4);
        script.kill(1, 2, 3, 4);

        script.start(1, 2);
        script.pass(40_000);
        script.start(3);
        reboot(4);

        assertSameMoveEndsWith(1, 2, 3, 4);
    }

    @Test
    void move_is_called_off_a_minute_after_a_power_loss_if_it_still_fails_requests() {
        beginMove(MoveScript.of(3), 1, 2, 3, 4);
        script.kill(1, 2, 3, 4);

        script.start(1, 2);
        script.pass(REBOOT_MILLIS);

        assertThat(script.topology(1).layout().isMoving()).isFalse();
        assertThat(script.client().put(1, copied, "w")).isEqualTo(WRITTEN);
    }

    @Test
    void move_waits_for_members_without_which_the_current_layout_lacks_quorums_too() {
        beginMove(MoveScript.of(5), 1, 2, 3, 4, 5, 6);

        reboot(4, 5);

        assertSameMoveEndsWith(1, 2, 3, 4, 5, 6);
    }

    @Test
    void move_is_called_off_after_an_hour_without_its_newcomer_and_says_so() {
        beginMove(MoveScript.withSlowTicks(3).found(), 1, 2, 3, 4);
        script.kill(4);

        script.pass(TimeUnit.MINUTES.toMillis(58) + 30_000);
        assertThat(script.topology(1).layout().next()).isEqualTo(move);
        assertThat(script.status(1).detail())
                .contains("up to 2 minutes for node4", "is called off", "kvorum cluster leave");

        script.until("the last minute", () -> script.status(1).detail().contains("up to a minute"));
        script.until("the end of the move", () -> !script.topology(1).layout().isMoving());
        script.start(4);
        script.until("the reset", () -> script.node(4).held(copied) == null);
    }

    @Test
    void move_is_called_off_after_a_minute_without_a_newcomer_that_the_operator_has_left_out() {
        script = MoveScript.of(3);
        script.drop(COPY);
        script.start(4);
        script.reach(Stage.COPYING);
        script.kill(4);
        script.pass(NOTICED_MILLIS);

        assertThat(script.set(1, members(1, 2, 3))).isEqualTo("ok");

        script.awaitMembers(1, 2, 3);
        assertThat(script.topology(1).joining()).isEmpty();
    }

    @Test
    void removing_a_dead_one_of_three_members_keeps_the_move_that_adds_a_fourth() {
        beginMove(MoveScript.of(3), 1, 2, 3, 4);
        script.kill(3);
        script.pass(NOTICED_MILLIS);

        assertThat(script.command(1, new CoordinatorMessages.Leave("node3", false)))
                .isEqualTo("ok");

        script.drop("");
        script.until("the switch", () -> move.equals(script.topology(1).layout().last()));
        script.awaitMembers(1, 2, 4);
        assertThat(script.holders(copied, "v", 4)).containsExactly(4);
    }

    @Test
    void node_that_asks_to_join_while_no_move_could_begin_waits_for_the_running_one() {
        beginMove(new MoveScript(3).configure("{\"quorum\":{\"w\":1}}").found(), 1, 2, 3, 4);
        script.kill(3);
        script.pass(NOTICED_MILLIS);

        script.start(5);
        script.pass(NOTICED_MILLIS);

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
        script.pass(10_000);
        script.plant(missed, "v", IntStream.rangeClosed(1, founders).toArray());
        // Let the anti-entropy runs that follow startup finish before the switch.
        script.pass(30_000);
        assertThat(script.node(newcomer).held(missed)).isNull();

        assertSameMoveEndsWith(members);

        script.until("the repair", () -> script.node(newcomer).held(missed) != null);
    }

    @Test
    void below_level_7_a_move_waits_only_a_minute() {
        beginMove(MoveScript.atLevel(6, 3), 1, 2, 3, 4);
        script.kill(4);

        script.pass(REBOOT_MILLIS);

        assertThat(script.topology(1).layout().isMoving()).isFalse();
    }
}

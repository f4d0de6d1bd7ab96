package io.kvorum.sim;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.kvorum.check.Porcupine;
import io.kvorum.check.Registers;
import io.kvorum.sim.cluster.Tuning;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated clusters whose layout an operator changes. {@link SeedTest} has the properties of {@code move}. */
@Tag("medium")
class MoveSimulationTest {
    private static final int SEEDS_OF_A_PROOF = 60;
    private static final String[] OF_A_PROOF = {
        "move called off",
        "switched without a dead member",
        "switched from n=1 to n=3",
        "switched from n=3 to n=5",
        "switched zones on",
        "switched zones off",
        "departed node named again",
        "disk wiped",
        "node let go",
        "tombstones purged",
        "page listed",
        "final mirror judged",
        Registers.HISTORIES
    };

    private static final int SEEDS_OF_A_SEARCH = 300;
    /** Sixty seeds meet each of these only a few times, and may miss one. */
    private static final String[] OF_A_SEARCH = {
        "switched from n=5 to n=3",
        "switched W and R",
        "zone lost",
        "move waited through a reboot",
        "members confirmed",
        "zone died for good",
        "dead members replaced",
        "dead member returned"
    };

    @BeforeEach
    void buildChecker() {
        Porcupine.prepare();
    }

    /**
     * A leaver's write was refused for an old sibling (378488665476), and so was the read repair of a joining node (497047181664). A
     * write failed because exchanges of member lists with other nodes kept coming first (182669662530).
     */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {378488665476L, 497047181664L, 182669662530L})
    void seeds_that_once_failed_a_request_without_a_fault(long seed) {
        Simulation.runMoving(seed, Tuning.NONE, null).coverage().requireAll("move switched");
    }

    /** The newcomer counts as reachable when the leave is planned, and as down once it has refused to report. */
    @Tag("long")
    @Test
    void members_of_a_dead_zone_leave_by_a_move_while_a_newcomer_is_starting() {
        Simulation.runMoving(931000170L, Tuning.draw(931000170L), null)
                .coverage()
                .requireAll("dead members replaced");
    }

    @Tag("long")
    @Test
    void follower_may_lack_a_repeat_that_lost_a_tie_of_timestamps() {
        Simulation.runMoving(931000199L, Tuning.draw(931000199L), null)
                .coverage()
                .requireAll("final mirror judged");
    }

    /** A follower changes nodes, and hears a value again with the timestamp of an earlier round. */
    @Tag("long")
    @Test
    void seed_that_once_repeated_a_value_of_an_earlier_round() {
        Simulation.runMoving(1058339124403L, Tuning.NONE, null)
                .coverage()
                .requireAll("move switched", "final mirror judged");
    }

    @Tag("long")
    @Test
    void alarm_of_a_list_that_is_cancelled_during_a_pause_does_not_run() {
        Simulation.runMoving(1058339125940L, Tuning.NONE, null).coverage().requireAll("page listed");
    }

    /** The member that has taken a newcomer in loses its disk before the newcomer has heard of that. */
    @Tag("long")
    @Test
    void member_on_an_empty_disk_does_not_join_through_a_node_that_waits_for_it() {
        Simulation.runMoving(430335161380L, Tuning.NONE, null).coverage().requireAll("disk wiped");
    }

    @Test
    @Tag("seeds")
    void moves_end_and_keep_every_promise() {
        new SeedTest("move", MoveSimulationTest.class, 2, Simulation::runMoving).run(run -> {
            run.coverage().requireAll("move begun", "move switched");
            if (run.seeds() >= SEEDS_OF_A_PROOF) {
                run.coverage().requireAll(OF_A_PROOF);
            }
            if (run.seeds() >= SEEDS_OF_A_SEARCH) {
                run.coverage().requireAll(OF_A_SEARCH);
            }
        });
    }

    @Test
    @Tag("long")
    void a_list_survives_a_first_round_that_overtakes_its_blocking_repair() {
        long seed = 45_616_585_230L;
        assertThatNoException().isThrownBy(() -> Simulation.runMoving(seed, Tuning.draw(seed), null));
    }
}

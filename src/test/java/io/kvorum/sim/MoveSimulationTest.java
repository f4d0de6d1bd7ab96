package io.kvorum.sim;

import io.kvorum.check.Porcupine;
import io.kvorum.check.Registers;
import io.kvorum.sim.cluster.Tuning;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates layout changes (moves) under load. Select seeds with {@code -Dmove.*}; see {@link SeedTest}.
 *
 * <p>A simulated operator makes or cancels two or three changes to members, quorums or zones while clients work. Faults
 * concentrate around the elections.
 *
 * <p>A third of the seeds have no faults. There, changes must finish within 10 seconds and no request may fail, except
 * up to 12 writes that compete for a key in Paxos. Otherwise every feasible move must finish after healing. Nodes must
 * never disagree on a layout version, and reads must stay strict even on nodes unaware of the move.
 *
 * <p>In a fifth of the seeds with faults, a member or joining node reboots for one or two minutes just after a move has
 * begun. In half of those nothing else goes wrong, and the move must wait for it if the next layout keeps its quorums.
 *
 * <p>Every seventh seed first kills a member or a zone for good ({@code MoveOutages}), in clusters of up to 12 nodes.
 * The operator then adds, removes and replaces nodes, and the remaining dead return at the end. Half of these seeds
 * purge in between. Two thirds have no other faults, so no request may fail, and none asks for all replicas after the
 * death. Reads of one replica must still see the earlier {@code w=all} writes.
 *
 * <p>Runs of 60 seeds must cover the common changes, and 300 the rare ones.
 */
@Tag("medium")
class MoveSimulationTest {
    private static final int MIN_SEEDS_FOR_COMMON_PATHS = 60;
    private static final String[] COMMON_PATHS = {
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

    private static final int MIN_SEEDS_FOR_RARE_PATHS = 300;
    /** Sixty seeds reach each of these only a few times, and may miss one by chance. */
    private static final String[] RARE_PATHS = {
        "switched from n=5 to n=3",
        "switched W and R",
        "zone lost",
        "move waited through a reboot",
        "unsynced promise lost in a crash during a move",
        "members confirmed",
        "zone died for good",
        "dead members replaced",
        "dead member returned"
    };

    @BeforeEach
    void buildChecker() {
        Porcupine.prepare();
    }

    @Test
    @Tag("seeds")
    void moves_complete_and_preserve_every_invariant() {
        new SeedTest("move", MoveSimulationTest.class, 2, Simulation::runMoving).run(run -> {
            run.coverage().requireAll("move begun", "move switched");
            if (run.passedSeeds() >= MIN_SEEDS_FOR_COMMON_PATHS) {
                run.coverage().requireAll(COMMON_PATHS);
            }
            if (run.passedSeeds() >= MIN_SEEDS_FOR_RARE_PATHS) {
                run.coverage().requireAll(RARE_PATHS);
            }
        });
    }

    /** The seed has no faults, and its writes with {@code ttl=keep} are Paxos rounds. */
    @Test
    @Tag("long")
    void without_faults_only_contended_writes_have_unknown_outcomes() {
        long seed = 3_029_738_111_121L;
        Simulation.runMoving(seed, Tuning.draw(seed), null).coverage().requireAll("outcome unknown under contention");
    }

    /** The node that removes the dead member has not yet heard of its replacement, so the member leaves without a move. */
    @Test
    @Tag("long")
    void conditional_writes_succeed_at_nodes_that_receive_the_keys_of_a_dead_member() {
        long seed = 69_242_527_692L;
        Simulation.runMoving(seed, Tuning.draw(1), null).coverage().requireAll("forwarded write refused");
    }
}

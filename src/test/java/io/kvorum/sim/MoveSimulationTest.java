package io.kvorum.sim;

import io.kvorum.check.Porcupine;
import io.kvorum.check.Registers;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
}

package io.kvorum.sim;

import io.kvorum.check.Porcupine;
import io.kvorum.check.Registers;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Simulated clusters whose clients write conditionally. {@link SeedTest} has the properties of {@code conditional}. */
class ConditionalSimulationTest {
    private static final int DEFAULT_SEEDS = 4;

    /** On average, so 200 seeds judge 10,000 or more. */
    private static final int FEWEST_HISTORIES_OF_A_SEED = 50;

    @BeforeEach
    void requireGo() {
        Porcupine.require();
    }

    @Test
    void histories_of_every_key_are_linearizable() {
        new SeedTest("conditional", ConditionalSimulationTest.class, DEFAULT_SEEDS, Simulation::runConditional).run(run -> {
            run.coverage().requireAll("round failed", "client heard outcome_unknown", "plain write that rounds must see");
            Registers.requireEnough(run.coverage(), FEWEST_HISTORIES_OF_A_SEED * run.seeds());
        });
    }
}

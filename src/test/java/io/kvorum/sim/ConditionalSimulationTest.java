package io.kvorum.sim;

import io.kvorum.check.Porcupine;
import io.kvorum.check.Registers;
import io.kvorum.sim.cluster.Tuning;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that conditional writes are linearizable under faults. Select seeds with {@code -Dconditional.*}; see {@link SeedTest}.
 *
 * <p>Porcupine checks per-key histories of up to 100 calls, five at a time. The model is in
 * {@code src/test/go/linearizable}, so only this verdict is skipped without Go. Clients mix conditional and plain
 * writes, adds, takes, TTLs and reads.
 *
 * <p>Every reported value, ETag and sum must have been current, and every condition evaluated correctly. A 503 must never
 * take effect. A 504 may take effect once, at any later time when its condition holds.
 *
 * <p>Undecided histories fail. To prevent vacuous passes, a history counts only with ten definite responses and a
 * successful conditional write. A run needs five definite responses per unknown one, and 160 seeds must yield 10,000
 * histories.
 *
 * <p>Simulated clusters must recover unaided. {@code cluster confirm} is used only after losing a key's majority, or a
 * node before the first voter list is complete.
 */
class ConditionalSimulationTest {
    /** The required average. Seeds yield about 70 histories each, but an individual seed may yield none. */
    private static final int MIN_HISTORIES_PER_SEED = 30;

    private static final int FULL_RUN_SEEDS = 160;
    private static final int FULL_RUN_HISTORIES = 10_000;

    @BeforeEach
    void buildChecker() {
        Porcupine.prepare();
    }

    @Test
    @Tag("seeds")
    void histories_of_every_key_are_linearizable() {
        new SeedTest("conditional", ConditionalSimulationTest.class, 2, Simulation::runConditional).run(run -> {
            run.coverage()
                    .requireAll(
                            "attempt answered from a receipt",
                            "attempt arrived after its call",
                            "write overtaken by a later one of its client",
                            "round failed",
                            "client heard outcome_unknown",
                            "plain write that rounds must see");
            Registers.requireEnough(run.coverage(), MIN_HISTORIES_PER_SEED * run.passedSeeds());
            // If a full run was requested, require its coverage even if the time limit cut it short.
            if (Math.max(run.passedSeeds(), Long.getLong("conditional.seeds", 0)) >= FULL_RUN_SEEDS) {
                Registers.requireEnough(run.coverage(), FULL_RUN_HISTORIES);
                run.coverage()
                        .requireAll(
                                "combined step",
                                "unsynced promise lost in a crash",
                                "plain write repeated",
                                "write replaced by a later one of its client",
                                "confirmed",
                                "disk wiped",
                                "salvaged",
                                "node let go",
                                "purge of a register asked",
                                "reserved keys purged");
            }
        });
    }

    @Test
    @Tag("long")
    void a_retried_plain_write_may_apply_again_once_its_reserved_key_is_purged() {
        long seed = 132;
        Simulation.runConditional(seed, Tuning.draw(seed), null).coverage().requireAll("reserved keys purged");
    }

    /** One key has 50 writes of unknown outcome, and only a change of the expiry among them explains its last ETag. */
    @Test
    @Tag("long")
    void a_history_of_mostly_unknown_outcomes_is_decided() {
        long seed = 21_662_182_380_121L;
        Simulation.runConditional(seed, Tuning.draw(seed), null).coverage().requireAll("client heard outcome_unknown");
    }

    @Test
    @Tag("long")
    void every_invariant_holds_while_requests_wait_behind_long_turns() {
        Simulation.runConditional(73, Tuning.draw(73), null).coverage().requireAll("client heard overloaded");
    }
}

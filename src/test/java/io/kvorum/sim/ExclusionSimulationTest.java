package io.kvorum.sim;

import io.kvorum.check.Porcupine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates clusters that exclude a member, purge without it, and take it back. Select seeds with {@code -Dexclusion.*}; see
 * {@link SeedTest}. Eight consecutive seeds have every twist of {@code Absence}. Conditional writes must stay linearizable, no
 * deleted value may return, and no write that a majority acknowledged may be lost.
 */
class ExclusionSimulationTest {

    @BeforeEach
    void buildChecker() {
        Porcupine.prepare();
    }

    @Test
    @Tag("seeds")
    void nothing_that_was_purged_returns_with_an_excluded_member() {
        new SeedTest("exclusion", ExclusionSimulationTest.class, 8, Simulation::runExcluding).run(run -> {
            long purging = run.coverage().times("seed that purged without a member");
            System.out.println(purging + " of " + run.passedSeeds() + " seeds purged without a member");
            run.coverage().requireAll("purged without a member", "check after an exclusion");
        });
    }
}

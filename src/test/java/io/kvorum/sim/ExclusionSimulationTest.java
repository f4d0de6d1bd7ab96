package io.kvorum.sim;

import io.kvorum.check.Porcupine;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates clusters that exclude a member, purge without it, and take it back. Select seeds with {@code -Dexclusion.*}; see
 * {@link SeedTest}. Eight consecutive seeds have every twist of {@code Absence}. Conditional writes must stay linearizable, no
 * deleted value may return, and no write that a majority acknowledged may be lost. Every node must serve again in the end.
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
            Stream.of(
                            "return beside a second absence after a join",
                            "check waits for room",
                            "comparison waits for room")
                    .forEach(event ->
                            System.out.println(event + ": " + run.coverage().times(event)));
            run.coverage().requireAll("purged without a member", "check after an exclusion");
        });
    }
}

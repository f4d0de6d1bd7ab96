package io.kvorum.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated clusters that remove tombstones after a minute. {@link SeedTest} has the properties of {@code purge}. */
class PurgeSimulationTest {
    @Test
    @Tag("seeds")
    void deleted_keys_stay_deleted_when_their_tombstones_are_gone() {
        new SeedTest("purge", PurgeSimulationTest.class, 1, Simulation::runPurging)
                .run("tombstones purged", "purge held up", "node let go");
    }
}

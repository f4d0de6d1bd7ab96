package io.kvorum.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated clusters in which values end by themselves, at times that clocks do not agree on. {@link SeedTest} has the properties of {@code expiry}. */
class ExpirySimulationTest {
    @Test
    @Tag("seeds")
    void what_has_ended_goes_soon_and_brings_nothing_back() {
        new SeedTest("expiry", ExpirySimulationTest.class, 1, Simulation::runEnding)
                .run("ended record removed", "tombstones purged", "node let go");
    }
}

package io.kvorum.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates TTL expiry under faults, including clock skew. Select seeds with {@code -Dexpiry.*}; see {@link SeedTest}. */
class ExpirySimulationTest {
    @Test
    @Tag("seeds")
    void what_has_ended_goes_soon_and_brings_nothing_back() {
        new SeedTest("expiry", ExpirySimulationTest.class, 1, Simulation::runEnding)
                .run("ended record removed", "tombstones purged", "node let go");
    }
}

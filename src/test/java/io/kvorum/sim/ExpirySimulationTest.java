package io.kvorum.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates TTL expiry under faults, including clock skew. Select seeds with {@code -Dexpiry.*}; see {@link SeedTest}. */
class ExpirySimulationTest {
    @Test
    @Tag("seeds")
    void expired_values_are_purged_promptly_without_resurrecting_older_ones() {
        new SeedTest("expiry", ExpirySimulationTest.class, 1, Simulation::runExpiring)
                .run("ended record removed", "tombstones purged", "node let go");
    }
}

package io.kvorum.sim;

import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.paxos.RateLimitWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates rate limits through crashes, pauses, partitions and retries; see {@link RateLimitWorkload}. Select seeds with
 * {@code -Drates.*}; see {@link SeedTest}.
 */
class RateLimitSimulationTest {
    @Test
    @Tag("seeds")
    void no_interval_admits_more_than_the_burst_and_the_rate_allow() {
        new SeedTest("rates", RateLimitSimulationTest.class, 1, Simulation::runRateLimits)
                .run("call admitted", "client heard precondition_failed", "round failed");
    }

    /** The planted bugs of rate limits are caught here. */
    @Test
    @Tag("medium")
    void a_retried_call_takes_its_tokens_once() {
        long seed = 1;
        Simulation.runRateLimits(seed, Tuning.draw(seed), null)
                .coverage()
                .requireAll("attempt answered from a receipt", "attempt arrived after its call");
    }
}

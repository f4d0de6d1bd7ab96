package io.kvorum.sim;

import io.kvorum.check.Porcupine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates clusters in which one clock at a time is hours off. Select seeds with {@code -Dclocks.*}; see {@link SeedTest}. */
class ClockSimulationTest {
    @Test
    @Tag("seeds")
    void values_expire_on_time_and_histories_stay_linearizable() {
        Porcupine.prepare();
        new SeedTest("clocks", ClockSimulationTest.class, 1, Simulation::runWrongClocks)
                .run("clock hours ahead", "clock hours behind", "start with a wrong clock", "ended record removed");
    }
}

package io.kvorum.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates clients that continuously list keys under faults. Select seeds with {@code -Dlist.*}; see {@link SeedTest}. */
@Tag("medium")
class ListSimulationTest {
    @Test
    @Tag("seeds")
    void lists_show_each_key_once_and_none_that_was_deleted() {
        new SeedTest("list", ListSimulationTest.class, 3, Simulation::runListing)
                .run("page listed", "list ended", "prefix listed", "emptied prefix left out");
    }
}

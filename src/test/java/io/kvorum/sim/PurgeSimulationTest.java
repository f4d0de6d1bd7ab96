package io.kvorum.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.sim.cluster.LaterWrites;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.faults.Rollback;
import java.util.stream.Stream;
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

    @Test
    @Tag("long")
    void deleted_keys_stay_deleted_when_a_quota_has_them_purged_early() {
        Simulation.runPurging(128, Tuning.draw(128), null)
                .coverage()
                .requireAll("client heard quota_exceeded", "tombstones purged early");
    }

    /** Two seeds of each extent of a {@code Rollback}. */
    @Test
    @Tag("long")
    void old_files_give_up_only_what_was_deleted() {
        SeedRun run = SeedRun.of(
                number -> Simulation.runPurging(3 * number, Tuning.NONE, null), 1, 8, SeedRun.UNLIMITED, 1, 1);

        assertThat(run.failures()).as("seeds that broke a promise, of %s", run).isEmpty();
        run.coverage().requireAll("values set aside", "old values kept in doubt");
        Stream.of(Rollback.Extent.values()).forEach(extent -> run.coverage().requireAll("rollback of " + extent));
    }

    /** Full replicas refuse a record of {@link LaterWrites} for longer than tombstones are kept. */
    @Test
    @Tag("long")
    void write_of_a_later_build_is_not_retried_after_a_purge() {
        long seed = 349442616362L;
        assertThat(Simulation.runPurging(seed, Tuning.draw(seed), null).counts().acknowledged())
                .isPositive();
    }
}

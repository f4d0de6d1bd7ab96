package io.kvorum.sim;

import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.faults.Rollback;
import io.kvorum.testing.Coverage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates clusters that purge tombstones after a minute. Select seeds with {@code -Dpurge.*}; see {@link SeedTest}.
 *
 * <p>A third of the purge seeds roll one, several or all disks back to different moments ({@code Rollback}). Machines join, leave and are
 * rebuilt in between, and one node may be full. A value that a majority acknowledged must not be set aside unless its key was purged. A
 * purged value may return only if two nodes lacked data at once, while old files or a departed node were reachable ({@code LostDisks}). If
 * a node waits for its operator after the faults have ended, the simulation discards its old files.
 *
 * <p>A sixth of the purge seeds have up to 12 founders, half of them with zones, and up to three members that stay crashed, paused or
 * partitioned while nodes join ({@code LastingDeaths}). Every deleted key that the dead never replicated must be purged before they return,
 * and nothing may return with them. In most of these seeds a living member also leaves, loses its disk, or starts on old files and can
 * reach only the members that were dead.
 */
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

    /** These seeds have three nodes and few other faults, so purges precede the rollback. If several disks roll back, one node is full. */
    @Test
    @Tag("long")
    void restored_nodes_discard_only_deleted_values() {
        Coverage coverage = new Coverage();
        for (long seed : new long[] {351, 25206, 519, 23598, 903, 10350, 204, 993}) {
            System.out.println("Seed " + seed);
            coverage.addAll(Simulation.runPurging(seed, Tuning.NONE, null).coverage());
        }

        coverage.requireAll("values set aside", "old values kept in doubt");
        Stream.of(Rollback.Extent.values()).forEach(extent -> coverage.requireAll("rollback of " + extent));
    }

    /** A full member cannot finish a range transfer, its source is wiped or leaves, and then one disk is rolled back. */
    @Test
    @Tag("long")
    void old_files_wait_for_the_operator_after_an_unfinished_handover() {
        long seed = 618400503;
        Simulation.runPurging(seed, Tuning.draw(seed), null).coverage().requireAll("old files wait for the operator");
    }

    @Test
    @Tag("long")
    void dead_members_block_only_the_purge_of_their_own_keys() {
        Coverage coverage = new Coverage();
        for (long seed : new long[] {4, 10, 16}) {
            System.out.println("Seed " + seed);
            coverage.addAll(Simulation.runPurging(seed, Tuning.NONE, null).coverage());
        }

        coverage.requireAll("purged beside a dead member");
    }

    /** A replica leaves, and then both remaining disks that hold its write are rolled back to before that write. */
    @Test
    @Tag("long")
    void departed_node_no_longer_counts_as_a_copy_after_its_handover() {
        long seed = 771204222;
        Simulation.runPurging(seed, Tuning.draw(seed), null)
                .coverage()
                .requireAll("node let go", "rollback of SEVERAL");
    }

    /** Three full replicas refuse a future build's write until an early purge of its key frees memory. */
    @Test
    @Tag("long")
    void write_of_a_future_build_does_not_survive_an_early_purge() {
        long seed = 790_783_671_731L;
        Simulation.runPurging(seed, Tuning.draw(seed), null)
                .coverage()
                .requireAll("tombstones purged early", "unknown attributes written");
    }
}

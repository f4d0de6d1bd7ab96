package io.kvorum.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.watch.WatchPlan;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates watches under faults. Select seeds with {@code -Dwatch.*}; see {@link SeedTest}.
 *
 * <p>Four clients watch nested prefixes and single keys while pausing, disconnecting and changing nodes. Up to three
 * more arrive during bursts of writes. Half the clusters have a tiny {@code limits.watchBytes}. Every event is checked against acknowledged writes, streams must send
 * an event at least every 5 seconds, and mirrors must converge.
 *
 * <p>About one cluster in twelve has 6 to 12 nodes, often in three zones. Up to a third of them, or a whole zone, die
 * and stay dead while the clients work. Every run with enough members ends by killing any number of those that are not
 * replicas of one key ({@code WatchOutageCheck}). That key's watchers must receive each write within a second, without
 * {@code stale}.
 */
class WatchSimulationTest {
    @Test
    @Tag("seeds")
    void events_are_monotonic_synced_is_accurate_and_mirrors_converge() {
        new SeedTest("watch", WatchSimulationTest.class, 6, Simulation::runWatching)
                .run(
                        "follower heard put",
                        "follower heard delete",
                        "follower heard expire",
                        "follower heard siblings",
                        "follower heard stale",
                        "follower resumed without resync",
                        "final mirror judged");
    }

    @Test
    @Tag("long")
    void key_watch_works_in_a_large_zoned_cluster_with_most_nodes_down() {
        long seed = LongStream.iterate(1, next -> next + 1)
                .filter(next -> WatchPlan.draw(next).hasZones())
                .findFirst()
                .orElseThrow();
        SeedTest.requireCoverageInSomeTuning(Simulation::runWatching, seed, "key followed by a minority");
    }

    @Test
    @Tag("long")
    void same_seed_gives_the_same_run() {
        assertThat(Simulation.runWatching(6, Tuning.draw(6), null).traceHash())
                .isEqualTo(Simulation.runWatching(6, Tuning.draw(6), null).traceHash());
    }

    @Test
    @Tag("long")
    void a_confirmation_frees_a_lock_that_lost_a_replica_before_all_founders_voted() {
        SeedTest.requireCoverageInSomeTuning(
                (seed, tuning, log) -> Simulation.runWatching(seed, WatchPlan.drawSmall(seed), tuning, log),
                199_412_619_887L,
                "confirmed");
    }
}

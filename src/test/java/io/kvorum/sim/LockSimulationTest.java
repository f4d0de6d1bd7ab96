package io.kvorum.sim;

import io.kvorum.sim.cluster.Tuning;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates a lock whose waiters queue at its home, beside clients that poll. Select seeds with {@code -Dlocks.*}; see {@link SeedTest}.
 *
 * <p>In all seeds, waiters hang up, vanish without hanging up, and stall until their reservation has expired. A third of the seeds add
 * crashes, pauses and partitions, and another third moves, some with skewed clocks. In those, holders also detach the lock, and two
 * processes try to attach it. No lock may have two holders, no secret work twice, and no fencing token fall, unless a majority has lost its
 * disks. The remaining seeds are healthy. There no request may fail, no waiter may be passed by one that came a round later, and the key
 * may not stay free while somebody waits.
 */
class LockSimulationTest {
    private static final int MIN_SEEDS_FOR_RARE_PATHS = 60;

    @Test
    @Tag("seeds")
    void a_lock_has_one_holder_growing_tokens_and_a_fair_queue() {
        new SeedTest("locks", LockSimulationTest.class, 3, Simulation::runLocking).run(run -> {
            run.coverage()
                    .requireAll(
                            "lock granted after a wait",
                            "wait ended at a held lock",
                            "waiter hung up",
                            "reservation confirmed");
            if (run.passedSeeds() >= MIN_SEEDS_FOR_RARE_PATHS) {
                run.coverage()
                        .requireAll(
                                "lock taken by a poller",
                                "key granted to a vanished waiter",
                                "reservation lost",
                                "attachment confirmed",
                                "attachment lost",
                                "reserving client served under skew",
                                "lock granted during a move",
                                "lock write repeated in doubt");
            }
        });
    }

    /** The planted bugs of the queue are caught here. */
    @Test
    @Tag("medium")
    void healthy_clusters_hand_the_lock_over_in_order() {
        LongStream.of(6, 9, 12).forEach(seed -> Simulation.runLocking(seed, Tuning.NONE, null)
                .coverage()
                .requireAll("lock granted after a wait"));
    }
}

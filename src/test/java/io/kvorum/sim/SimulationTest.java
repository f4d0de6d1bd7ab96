package io.kvorum.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.faults.Fault;
import io.kvorum.testing.Coverage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The general simulation: reads, writes and deletes under random faults. Select seeds with {@code -Dsim.*}; see {@link SeedTest}. */
class SimulationTest {
    private static final SeedTest SEEDS = new SeedTest("sim", SimulationTest.class, 26, Simulation::run);

    /** Shorter runs can miss a rare path by chance, so their coverage is not checked. */
    private static final long MIN_SEEDS_FOR_COVERAGE = 300;

    /** Coverage points that are reachable only under a {@link Tuning}. */
    private static final String[] TUNED_PATHS = {
        "client heard memory_full",
        "bulk removal",
        "copy deferred",
        "fetch deferred",
        "front loop sent AddHint",
        "front loop sent AwaitLearnt",
        "front loop sent Observe",
        "front loop took a request",
        "full memory judged",
        "hints near their memory limit",
        "large cluster with zones",
        "read stalled",
        "records off the heap",
        "sections split",
        "store stalled",
        "table BEHIND",
        "table FAILED_READ",
        "table FULL",
        "transfer page repeated"
    };

    /** Coverage points that a long run must reach, to show that its faults are effective. */
    private static final List<String> RARE_PATHS = List.of(
            "READ MET",
            "READ UNAVAILABLE",
            "WRITE MET",
            "WRITE UNAVAILABLE",
            "WRITE UNKNOWN",
            "WRITE REFUSED",
            "clock skew refused",
            "coordinated by an old member list",
            "corruption reported",
            "comparison given up",
            "comparison repaired",
            "records cleaned up",
            "disk full met by a batch",
            "forwarded",
            "found to lack data",
            "hedged",
            "held back",
            "group commit of several",
            "killed inside disk work",
            "level rose",
            "message cut off",
            "message doubled",
            "message lost",
            "power lost inside disk work",
            "range transfer finished",
            "recovery reads a snapshot",
            "redelivered",
            "redelivery dropped",
            "repair failed",
            "repaired",
            "salvaged",
            "snapshot taken",
            "stopped after a failed fsync",
            "stopped cleanly",
            "torn tail cut",
            "unfinished segment removed",
            "unknown attributes written");

    @Test
    @Tag("seeds")
    void every_invariant_holds_under_random_faults() {
        SEEDS.run(SimulationTest::requireCoverage, SimulationTest::shrink);
    }

    private static void requireCoverage(SeedRun run) {
        if (run.passedSeeds() >= MIN_SEEDS_FOR_COVERAGE) {
            run.coverage().requireAll(requiredCoverage());
            run.coverage().requireAll(TUNED_PATHS);
        }
    }

    private static String[] requiredCoverage() {
        // Only ClockSimulationTest draws clocks that are hours off.
        Stream<String> faults = Arrays.stream(Fault.Kind.values())
                .filter(kind -> kind != Fault.Kind.CLOCK_HOURS_OFF)
                .map(kind -> "fault " + kind);
        return Stream.concat(faults, RARE_PATHS.stream()).toArray(String[]::new);
    }

    private static void shrink(SeedRun.Failure failure) {
        Tuning tuning = SEEDS.tuning(failure.seed());
        List<Fault> faults = Simulation.faults(failure.seed(), tuning);
        List<Fault> needed = Shrinker.shrink(
                failure.seed(), tuning, faults, failure.violation().promise());
        System.out.println(Simulation.settings(failure.seed()) + ", " + tuning + "\nThe " + needed.size() + " of its "
                + faults.size() + " faults that are needed:");
        needed.forEach(fault -> System.out.println("  " + fault));
    }

    /** The departed node's hints can arrive after the final reads, and miss some replicas because hints are limited (as in seed 290). */
    @ParameterizedTest
    @ValueSource(longs = {113, 114, 290, 576, 629, 695})
    @Tag("long")
    void replicas_converge_after_a_node_accepted_writes_while_partitioned_and_removed(long seed) {
        SimSettings settings = Simulation.settings(seed);
        int thirdOfTheWork = settings.operations() / settings.clients() * (settings.thinkMillis() / 2 + 5) / 3;
        List<Fault> faults = new ArrayList<>();
        faults.add(new Fault(Fault.Kind.CUT_OFF, thirdOfTheWork, 60_000, 1, 1, 1));
        faults.add(new Fault(Fault.Kind.LEAVE, thirdOfTheWork + 50L, 100, 0, 1, 1));
        for (int node = 0; node < settings.nodes(); node++) {
            if (node != 1) {
                // After a restart, a member no longer fetches ranges from the departed node.
                faults.add(new Fault(Fault.Kind.RESTART, thirdOfTheWork + 600L + 300L * node, 100, node, node, 1));
            }
        }

        assertThat(Simulation.runWithoutUpgrade(seed, faults).counts().acknowledged())
                .isPositive();
    }

    /** A member that was down ever since the files were copied cannot detect the rollback, and may be the first to check the node. */
    @ParameterizedTest
    @ValueSource(longs = {7016141, 7019454})
    @Tag("long")
    void stale_reads_are_tolerated_while_an_outdated_member_can_vouch_for_a_restored_disk(long seed) {
        assertThat(Simulation.runWithoutUpgrade(seed, Simulation.faults(seed))
                        .coverage()
                        .times("read while a loss may go unseen"))
                .isPositive();
    }

    /** With three members and W = 2, two lose their disks while the only one that could detect that is down. */
    @ParameterizedTest
    @ValueSource(longs = {17, 22, 47, 58})
    @Tag("long")
    void stale_reads_are_tolerated_until_the_loss_of_w_disks_is_detected(long seed) {
        SimSettings settings = Simulation.settings(seed);
        int at = settings.operations() / settings.clients() * (settings.thinkMillis() / 2 + 5) / 3;
        Simulation.Report report = Simulation.runWithoutUpgrade(
                seed,
                List.of(
                        new Fault(Fault.Kind.KILL, at, 60_000, 0, 0, 1),
                        new Fault(Fault.Kind.EMPTY_DISK, at + 100L, 100, 1, 1, 1),
                        new Fault(Fault.Kind.EMPTY_DISK, at + 110L, 100, 2, 2, 1)));

        assertThat(report.coverage().times("found to lack data")).isEqualTo(2);
        assertThat(report.coverage().times("read while a loss may go unseen")).isPositive();
    }

    /** The default seeds do not use the disk engine, so this one covers it. */
    @Test
    void every_invariant_holds_with_mixed_storage_engines() {
        Simulation.run(1, Tuning.draw(1), null).coverage().requireAll("read stalled", "store stalled");
    }

    @Test
    void every_invariant_holds_with_a_quota() {
        Simulation.run(24, Tuning.draw(24), null)
                .coverage()
                .requireAll("client heard quota_exceeded", "quota recounted");
    }

    @Test
    @Tag("long")
    void a_confirmation_ends_a_move_during_which_two_of_three_members_lost_their_data() {
        SeedTest.requireCoverageInSomeTuning(Simulation::run, 73_429_823_949L, "confirmed to end a move");
    }

    /** In this seed, two stalls in a row would outlast the peer timeout of a read of all replicas. */
    @Test
    @Tag("long")
    void stalls_end_before_the_last_reads() {
        long seed = 249_319_152_930L;
        Simulation.run(seed, Tuning.draw(seed), null).coverage().requireAll("store stalled");
    }

    static LongStream repeatedSeeds() {
        return LongStream.of(27, 2, 3, 5, 8, 13, 21, 34).limit(Coverage.byDepth(1, 8));
    }

    @ParameterizedTest
    @MethodSource("repeatedSeeds")
    void same_seed_gives_the_same_run(long seed) {
        Simulation.Report first = Simulation.run(seed, Tuning.draw(seed), null);
        Simulation.Report second = Simulation.run(seed, Tuning.draw(seed), null);

        assertThat(second.traceHash()).isEqualTo(first.traceHash());
        assertThat(second.counts()).isEqualTo(first.counts());
        assertThat(second.events()).isEqualTo(first.events());
        assertThat(Simulation.run(seed + 1_000, Tuning.draw(seed), null).traceHash())
                .isNotEqualTo(first.traceHash());
    }
}

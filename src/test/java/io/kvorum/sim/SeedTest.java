package io.kvorum.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.sim.cluster.Tuning;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Runs a simulation over a range of seeds from a JUnit test. The test fails if any seed violates an invariant, and prints the command that
 * replays that seed. It also fails if the seeds miss a required coverage point, so that it cannot pass vacuously. A coverage point is a
 * named event that the simulation counts, such as {@code "tombstones purged"}.
 *
 * <p>Two fixed seeds run by default. System properties change that, here for the prefix {@code sim}:
 *
 * <ul>
 *   <li>{@code -Dsim.seeds=N} runs N consecutive seeds.
 *   <li>{@code -Dsim.from=S} starts at seed S.
 *   <li>{@code -Dsim.minutes=M} runs seeds for M minutes, starting at a random one unless {@code sim.from} is set.
 *   <li>{@code -Dsim.log=true}, together with {@code -Dsim.seeds=1}, prints the event log.
 *   <li>{@code -Dsim.tuned=false} uses {@link Tuning#NONE} instead of deriving a {@link Tuning} from each seed.
 * </ul>
 *
 * @param prefix the prefix of the system properties
 * @param testClass the JUnit class to name in the replay command
 * @param firstSeed the first of the two default seeds
 * @param simulation runs a single seed
 */
record SeedTest(String prefix, Class<?> testClass, long firstSeed, Simulator simulation) {
    private static final int DEFAULT_SEEDS = 2;
    /** No further seeds are started once this many have failed. */
    private static final int MAX_FAILURES = 5;

    private static final int MAX_TUNINGS = 200;

    /** Simulates one seed, and throws a {@code Violation} if an invariant does not hold. A null log disables logging. */
    interface Simulator {
        Simulation.Report run(long seed, Tuning tuning, Consumer<String> log);
    }

    /**
     * Runs one seed under different tunings until it reaches a coverage point, and fails if it never does.
     *
     * <p>This keeps regression tests of rare races effective. The seed fixes the fault schedule, but whether a fault hits the race depends
     * on the timing of every earlier message, which unrelated changes shift. Each tuning gives a different timing.
     */
    static void requireCoverageInSomeTuning(Simulator simulation, long seed, String requiredCoverage) {
        assertThat(LongStream.range(0, MAX_TUNINGS)
                        .mapToObj(tuningSeed -> simulation.run(seed, Tuning.draw(tuningSeed), null))
                        .anyMatch(report -> report.coverage().times(requiredCoverage) > 0))
                .as("a run of seed %d with \"%s\"", seed, requiredCoverage)
                .isTrue();
    }

    /** Returns the tuning that the seed runs with. */
    Tuning tuning(long seed) {
        return isTuned() ? Tuning.draw(seed) : Tuning.NONE;
    }

    private boolean isTuned() {
        return Boolean.parseBoolean(System.getProperty(prefix + ".tuned", "true"));
    }

    /** Runs the seeds, and requires that each of these coverage points is reached by at least one of them. */
    void run(String... requiredCoverage) {
        run(results -> results.coverage().requireAll(requiredCoverage));
    }

    /** Runs the seeds, and then applies a custom coverage check to their combined results. */
    void run(Consumer<SeedRun> coverageCheck) {
        run(coverageCheck, failure -> {});
    }

    /**
     * Runs the seeds in parallel, prints a summary, and asserts that all passed.
     *
     * @param coverageCheck asserts on the combined results; it is skipped when a single seed is replayed
     * @param diagnose prints further diagnostics for each failed seed
     */
    void run(Consumer<SeedRun> coverageCheck, Consumer<SeedRun.Failure> diagnose) {
        Long minutes = Long.getLong(prefix + ".minutes");
        long seeds = Long.getLong(prefix + ".seeds", minutes == null ? DEFAULT_SEEDS : Integer.MAX_VALUE);
        long from = Long.getLong(prefix + ".from", minutes == null ? firstSeed : SeedRun.randomFirstSeed());
        if (seeds == 1 && Boolean.getBoolean(prefix + ".log")) {
            System.out.println(simulation.run(from, tuning(from), System.out::println));
            return;
        }
        SeedRun results = SeedRun.execute(
                seed -> simulation.run(seed, tuning(seed), null),
                from,
                seeds,
                minutes == null ? SeedRun.UNLIMITED : Duration.ofMinutes(minutes),
                MAX_FAILURES,
                Runtime.getRuntime().availableProcessors());
        System.out.println(results);
        results.failures().forEach(failure -> {
            printReplayCommand(failure);
            diagnose.accept(failure);
        });
        assertThat(results.failures()).as("seeds that violated an invariant").isEmpty();
        if (results.passedSeeds() >= DEFAULT_SEEDS) {
            coverageCheck.accept(results);
        }
    }

    private void printReplayCommand(SeedRun.Failure failure) {
        System.out.println("Seed " + failure.seed() + ": " + failure.violation().getMessage()
                + "\nReplay: mvn test -Dtest=" + testClass.getSimpleName() + " -D" + prefix + ".seeds=1 -D" + prefix
                + ".from="
                + failure.seed() + " -D" + prefix + ".log=true" + (isTuned() ? "" : " -D" + prefix + ".tuned=false"));
    }
}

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
 * @param name the prefix of the system properties
 * @param test the JUnit class to name in the replay command
 * @param firstSeed the first of the two default seeds
 * @param simulation runs a single seed
 */
record SeedTest(String name, Class<?> test, long firstSeed, Simulator simulation) {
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
    static void requireInSomeTuning(Simulator simulation, long seed, String mustHappen) {
        assertThat(LongStream.range(0, MAX_TUNINGS)
                        .mapToObj(tuningSeed -> simulation.run(seed, Tuning.draw(tuningSeed), null))
                        .anyMatch(report -> report.coverage().times(mustHappen) > 0))
                .as("a run of seed %d with \"%s\"", seed, mustHappen)
                .isTrue();
    }

    /** Returns the tuning that the seed runs with. */
    Tuning tuning(long seed) {
        return isTuned() ? Tuning.draw(seed) : Tuning.NONE;
    }

    private boolean isTuned() {
        return Boolean.parseBoolean(System.getProperty(name + ".tuned", "true"));
    }

    /** Runs the seeds, and requires that each of these coverage points is reached by at least one of them. */
    void run(String... mustHappen) {
        run(run -> run.coverage().requireAll(mustHappen));
    }

    /** Runs the seeds, and then applies a custom coverage check to their combined results. */
    void run(Consumer<SeedRun> enough) {
        run(enough, failure -> {});
    }

    /**
     * Runs the seeds in parallel, prints a summary, and asserts that all passed.
     *
     * @param enough asserts on the combined results; it is skipped when a single seed is replayed
     * @param examine prints further diagnostics for each failed seed
     */
    void run(Consumer<SeedRun> enough, Consumer<SeedRun.Failure> examine) {
        Long minutes = Long.getLong(name + ".minutes");
        long seeds = Long.getLong(name + ".seeds", minutes == null ? DEFAULT_SEEDS : Integer.MAX_VALUE);
        long from = Long.getLong(name + ".from", minutes == null ? firstSeed : SeedRun.fresh());
        if (seeds == 1 && Boolean.getBoolean(name + ".log")) {
            System.out.println(simulation.run(from, tuning(from), System.out::println));
            return;
        }
        SeedRun run = SeedRun.of(
                seed -> simulation.run(seed, tuning(seed), null),
                from,
                seeds,
                minutes == null ? SeedRun.UNLIMITED : Duration.ofMinutes(minutes),
                MAX_FAILURES,
                Runtime.getRuntime().availableProcessors());
        System.out.println(run);
        run.failures().forEach(failure -> {
            explain(failure);
            examine.accept(failure);
        });
        assertThat(run.failures()).as("seeds that violated an invariant").isEmpty();
        if (run.seeds() >= DEFAULT_SEEDS) {
            enough.accept(run);
        }
    }

    private void explain(SeedRun.Failure failure) {
        System.out.println("Seed " + failure.seed() + ": " + failure.violation().getMessage()
                + "\nReplay: mvn test -Dtest=" + test.getSimpleName() + " -D" + name + ".seeds=1 -D" + name + ".from="
                + failure.seed() + " -D" + name + ".log=true" + (isTuned() ? "" : " -D" + name + ".tuned=false"));
    }
}

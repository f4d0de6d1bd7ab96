package io.kvorum.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.sim.cluster.Tuning;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * A simulation as a test of many seeds. {@code -D<name>.seeds=N -D<name>.from=S} runs others, {@code -D<name>.minutes=M} as many as
 * fit into that time, from a fresh one on; {@code -D<name>.log=true} with one seed prints all that happened, and
 * {@code -D<name>.tuned=false} draws no {@link Tuning}.
 *
 * @param name of the properties
 * @param test to be named to those who replay a seed
 * @param firstSeed it and the next one run when no property says otherwise
 */
record SeedTest(String name, Class<?> test, long firstSeed, Simulator simulation) {
    private static final int DEFAULT_SEEDS = 2;
    private static final int MAX_FAILURES = 5;
    private static final int MAX_TUNINGS = 200;

    /** Runs one seed, and tells the log what happens unless that is null. */
    interface Simulator {
        Simulation.Report run(long seed, Tuning tuning, Consumer<String> log);
    }

    /** A seed fixes the faults, but whether they strike at a rare moment depends on every call before. So tunings are searched. */
    static void requireInSomeTuning(Simulator simulation, long seed, String mustHappen) {
        assertThat(LongStream.range(0, MAX_TUNINGS)
                        .mapToObj(tuning -> simulation.run(seed, Tuning.draw(tuning), null))
                        .anyMatch(report -> report.coverage().times(mustHappen) > 0))
                .as("a run of seed %d with \"%s\"", seed, mustHappen)
                .isTrue();
    }

    Tuning tuning(long seed) {
        return isTuned() ? Tuning.draw(seed) : Tuning.NONE;
    }

    private boolean isTuned() {
        return Boolean.parseBoolean(System.getProperty(name + ".tuned", "true"));
    }

    /** @param mustHappen what the default seeds must have met together */
    void run(String... mustHappen) {
        run(run -> run.coverage().requireAll(mustHappen));
    }

    /** @param enough fails unless the seeds together were worth running; not asked about fewer than the default ones */
    void run(Consumer<SeedRun> enough) {
        run(enough, failure -> {});
    }

    /** @param examine prints more about a seed that has failed */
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
        assertThat(run.failures()).as("seeds that broke a promise").isEmpty();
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

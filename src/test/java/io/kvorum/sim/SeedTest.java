package io.kvorum.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * A simulation as a test of many seeds. {@code -D<name>.seeds=N -D<name>.from=S} runs others, {@code -D<name>.minutes=M} as many as
 * fit into that time, from a fresh one on; {@code -D<name>.log=true} with one seed prints all that happened.
 *
 * @param name of the properties
 * @param test to be named to those who replay a seed
 * @param defaultSeeds so many run, from 1 on, when no property says otherwise
 * @param simulation runs one seed, and tells the consumer what happens unless that is null
 */
record SeedTest(
        String name,
        Class<?> test,
        long defaultSeeds,
        BiFunction<Long, Consumer<String>, Simulation.Report> simulation) {
    private static final int MOST_FAILURES = 5;

    /** @param mustHappen what the default seeds must have met together */
    void run(String... mustHappen) {
        run(run -> run.coverage().requireAll(mustHappen));
    }

    /** @param enough fails unless the seeds together were worth running; not asked about fewer than the default ones */
    void run(Consumer<SeedRun> enough) {
        Long minutes = Long.getLong(name + ".minutes");
        long seeds = Long.getLong(name + ".seeds", minutes == null ? defaultSeeds : Integer.MAX_VALUE);
        long from = Long.getLong(name + ".from", minutes == null ? 1 : SeedRun.fresh());
        if (seeds == 1 && Boolean.getBoolean(name + ".log")) {
            System.out.println(simulation.apply(from, System.out::println));
            return;
        }
        SeedRun run = SeedRun.of(
                seed -> simulation.apply(seed, null),
                from,
                seeds,
                minutes == null ? SeedRun.UNLIMITED : Duration.ofMinutes(minutes),
                MOST_FAILURES,
                Runtime.getRuntime().availableProcessors());
        System.out.println(run);
        run.failures().forEach(this::explain);
        assertThat(run.failures()).as("seeds that broke a promise").isEmpty();
        if (run.seeds() >= defaultSeeds) {
            enough.accept(run);
        }
    }

    private void explain(SeedRun.Failure failure) {
        System.out.println("Seed " + failure.seed() + ": " + failure.violation().getMessage()
                + "\nReplay: mvn test -Dtest=" + test.getSimpleName() + " -D" + name + ".seeds=1 -D" + name + ".from="
                + failure.seed() + " -D" + name + ".log=true");
    }
}

package io.kvorum.sim;

import io.kvorum.check.History;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.mistakes.CarelessOperator;
import io.kvorum.sim.runtime.SimTime;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link CarelessOperator} over many seeds. Select them with {@code -Dmistakes.*}; see {@link SeedTest}. */
class MistakeSimulationTest {
    private static final int MIN_SEEDS_FOR_COVERAGE = 15;

    @Test
    @Tag("seeds")
    void operator_mistakes_lose_no_write_and_expose_no_deleted_or_foreign_key() {
        new SeedTest("mistakes", MistakeSimulationTest.class, 1, MistakeSimulationTest::run).run(run -> {
            if (run.passedSeeds() >= MIN_SEEDS_FOR_COVERAGE) {
                run.coverage()
                        .requireAll(
                                "wrong address joined",
                                "wrong address refused",
                                "wrong seed",
                                "address reused",
                                "conflicts forgotten",
                                "removed node booted",
                                "command repeated",
                                "values set aside");
            }
        });
    }

    private static Simulation.Report run(long seed, Tuning tuning, Consumer<String> log) {
        CarelessOperator operator = new CarelessOperator(seed, tuning, log);
        History.Counts counts = operator.run();
        SimTime time = operator.cluster().time();
        return new Simulation.Report(
                seed,
                time.traceHash(),
                time.nowNanos(),
                time.eventCount(),
                counts,
                operator.cluster().coverage());
    }
}

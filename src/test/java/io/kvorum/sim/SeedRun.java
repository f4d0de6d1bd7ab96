package io.kvorum.sim;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.testing.Coverage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/**
 * Runs a range of seeds on a thread pool for {@link SeedTest}, and aggregates their results. Each seed runs on a single thread. The
 * statistics and the coverage include only seeds that passed.
 */
final class SeedRun {
    static final Duration UNLIMITED = Duration.ofDays(365);

    private final LongFunction<Simulation.Report> simulation;
    private final Coverage coverage = new Coverage();
    private final List<Failure> failures = new ArrayList<>();
    private final long from;
    /** The highest seed that has been started. */
    private long last;
    private long seeds;
    private long operations;
    private long acknowledged;
    private long virtualNanos;
    private long events;

    private SeedRun(LongFunction<Simulation.Report> simulation, long from) {
        this.simulation = simulation;
        this.from = from;
        this.last = from;
    }

    /** Returns a random starting point, so that successive runs explore different seeds. */
    static long fresh() {
        return ThreadLocalRandom.current().nextLong(1L << 40);
    }

    /** A seed that violated an invariant. */
    record Failure(long seed, Violation violation) {}

    /**
     * Runs consecutive seeds until the count, the time limit or the failure limit is reached. Seeds in progress run to their end.
     *
     * @param simulation runs one seed
     * @param threads the number of seeds that run in parallel
     */
    static SeedRun of(
            LongFunction<Simulation.Report> simulation,
            long from,
            long count,
            Duration longest,
            int maxFailures,
            int threads) {
        SeedRun run = new SeedRun(simulation, from);
        AtomicLong next = new AtomicLong(from);
        long start = System.nanoTime();
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            List<Future<?>> workers = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                workers.add(executor.submit(() -> {
                    for (long seed = next.getAndIncrement(); seed < from + count; seed = next.getAndIncrement()) {
                        boolean late = System.nanoTime() - start > longest.toNanos();
                        if (late || run.failed() >= maxFailures) {
                            return;
                        }
                        run.one(seed);
                    }
                }));
            }
            for (Future<?> worker : workers) {
                worker.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("A simulation threw an unexpected error", e.getCause());
        } finally {
            executor.shutdownNow();
        }
        return run;
    }

    private void one(long seed) {
        began(seed);
        try {
            add(simulation.apply(seed));
        } catch (Violation violation) {
            fail(seed, violation);
        } catch (RuntimeException e) {
            fail(seed, new Violation(Promise.NO_SURPRISE, "The simulation itself failed: " + e, e));
        }
    }

    private synchronized void began(long seed) {
        last = Math.max(last, seed);
    }

    private synchronized void add(Simulation.Report report) {
        seeds++;
        operations += report.counts().writes() + report.counts().reads();
        acknowledged += report.counts().acknowledged() + report.counts().answered();
        virtualNanos += report.virtualNanos();
        events += report.events();
        coverage.addAll(report.coverage());
    }

    private synchronized void fail(long seed, Violation violation) {
        // Report it now, because the summary of a long run may be hours away.
        System.out.println("Seed " + seed + " fails: " + violation.promise().text());
        failures.add(new Failure(seed, violation));
    }

    private synchronized int failed() {
        return failures.size();
    }

    /** Returns the number of seeds that passed. */
    synchronized long seeds() {
        return seeds;
    }

    synchronized List<Failure> failures() {
        return List.copyOf(failures);
    }

    synchronized Coverage coverage() {
        return coverage;
    }

    @Override
    public synchronized String toString() {
        return String.format(
                Locale.ROOT,
                "%,d seeds from %d to %d, %,d failed; %.1f virtual hours, %,d operations, %,d of them answered, %,d events%n%s",
                seeds + failures.size(),
                from,
                last,
                failures.size(),
                virtualNanos / 3.6e12,
                operations,
                acknowledged,
                events,
                coverage);
    }
}

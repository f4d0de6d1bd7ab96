package io.kvorum.testing;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.awaitility.Awaitility;

/**
 * A closed-loop load driver. Each worker is a thread that runs one operation in a loop, with a think time between iterations. Workloads
 * supply the operations and their checks. An operation that throws stops its worker, and fails every later wait and {@link #close}.
 */
public final class Load implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private record Worker(AtomicInteger iterations, CompletableFuture<Void> ended) {}

    private final Duration timeout;
    private final List<Worker> workers = new CopyOnWriteArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    /** Operations hold the read lock, and {@link #whilePaused} the write lock. It is fair, so that busy workers cannot starve a pause. */
    private final ReadWriteLock pauseLock = new ReentrantReadWriteLock(true);

    private volatile boolean stopped;

    /** @param timeout the longest that any one wait may take */
    public Load(Duration timeout) {
        this.timeout = timeout;
    }

    /** Starts a worker. The operation receives the iteration number, starting at 0. */
    public void startWorker(Duration thinkTime, IntConsumer operation) {
        start(thinkTime::toNanos, iteration -> {
            operation.accept(iteration);
            return true;
        });
    }

    /** Starts a worker with random think times. */
    public void startWorker(Duration maxThinkTime, Random random, Runnable operation) {
        start(() -> random.nextLong(maxThinkTime.toNanos()), iteration -> {
            operation.run();
            return true;
        });
    }

    /** Starts a worker without think time, which ends when the operation returns false. */
    public void startWorkerWhile(IntPredicate operation) {
        start(() -> 0, operation);
    }

    private void start(LongSupplier thinkNanos, IntPredicate operation) {
        Worker worker = new Worker(new AtomicInteger(), new CompletableFuture<>());
        workers.add(worker);
        Thread thread = new Thread(() -> work(worker, thinkNanos, operation), "load-" + workers.size());
        thread.setDaemon(true);
        thread.start();
    }

    private void work(Worker worker, LongSupplier thinkNanos, IntPredicate operation) {
        try {
            while (!stopped && runIteration(operation, worker.iterations().get())) {
                worker.iterations().incrementAndGet();
                LockSupport.parkNanos(thinkNanos.getAsLong());
            }
        } finally {
            worker.ended().complete(null);
        }
    }

    private boolean runIteration(IntPredicate operation, int iteration) {
        pauseLock.readLock().lock();
        try {
            return operation.test(iteration);
        } catch (Throwable failure) {
            fail(failure);
            return false;
        } finally {
            pauseLock.readLock().unlock();
        }
    }

    /** Runs an action while no operation is in flight. Later operations see what it has written. */
    public void whilePaused(Runnable action) {
        pauseLock.writeLock().lock();
        try {
            action.run();
        } finally {
            pauseLock.writeLock().unlock();
        }
    }

    /** Returns the total number of iterations that the workers have completed. */
    public long iterations() {
        return workers.stream().mapToLong(worker -> worker.iterations().get()).sum();
    }

    /** Waits until each worker has completed the given number of additional iterations. */
    public void awaitIterationsPerWorker(int increase) {
        workers.stream()
                .map(worker ->
                        Map.entry(worker.iterations(), worker.iterations().get() + increase))
                .toList()
                .forEach(goal ->
                        await("a worker's iterations", () -> goal.getKey().get() >= goal.getValue()));
    }

    /** Waits until the counter has increased by the given amount. */
    public void awaitIncrease(String description, LongSupplier counter, int increase) {
        long goal = counter.getAsLong() + increase;
        await(description, () -> counter.getAsLong() >= goal);
    }

    /** Waits for a condition that is cheap to check. */
    public void await(String description, Callable<Boolean> condition) {
        Awaitility.await(description)
                .atMost(timeout)
                .pollInterval(POLL_INTERVAL)
                .until(() -> !failures.isEmpty() || condition.call());
        assertNothingFailed();
    }

    /** Records a failure, which may also come from outside the workers, such as from a watch. */
    public void fail(Throwable failure) {
        failures.add(failure);
    }

    public void assertNothingFailed() {
        if (!failures.isEmpty()) {
            throw new AssertionError("Operations failed: " + failures, failures.get(0));
        }
    }

    /** Stops the workers, and waits for the operations in flight. Unlike {@link #close}, it reports no failures, so it suits a teardown. */
    public void stop() {
        stopped = true;
        CompletableFuture.allOf(workers.stream().map(Worker::ended).toArray(CompletableFuture<?>[]::new))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Stops the workers, and asserts that no operation has failed. */
    @Override
    public void close() {
        stop();
        assertNothingFailed();
    }
}

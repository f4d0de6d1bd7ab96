package io.kvorum.testing;

import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Runs concurrency tests on real threads. A thread that does not finish within a minute fails the test. */
public final class Threads {
    private static final long TIMEOUT_MILLIS = 60_000;

    /** The CPU time after which the JIT has certainly compiled a tight loop. */
    private static final long JIT_WARM_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(1_000);

    private Threads() {}

    /** The code that each thread runs. */
    @FunctionalInterface
    public interface Body {
        /** Runs on one thread. The argument is that thread's index, starting at 0. */
        void run(int threadIndex) throws Exception;
    }

    /** Runs the body on several threads that a barrier releases together. Waits for all of them, and reports the first failure. */
    public static void runConcurrently(int threads, Body body) throws InterruptedException {
        CyclicBarrier start = new CyclicBarrier(threads);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        List<Thread> running = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            int threadIndex = i;
            running.add(startDaemon(failure, () -> {
                start.await();
                body.run(threadIndex);
            }));
        }
        for (Thread thread : running) {
            join(thread);
        }
        rethrow(failure);
    }

    /**
     * Asserts that a write becomes visible to a spinning reader. Without safe publication, the JIT may hoist the read out of the loop,
     * which then never ends.
     *
     * @param spinLoop a tight loop that returns once it sees the write
     * @param change the write, which the calling thread makes after the loop has been compiled
     */
    public static void assertVisible(Runnable spinLoop, Runnable change) throws InterruptedException {
        ThreadMXBean times = ManagementFactory.getThreadMXBean();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Thread thread = startDaemon(failure, spinLoop::run);
        await().atMost(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .until(() -> !thread.isAlive() || times.getThreadCpuTime(thread.getId()) >= JIT_WARM_UP_NANOS);
        change.run();
        join(thread);
        rethrow(failure);
    }

    /** A {@link Runnable} that may throw checked exceptions. */
    private interface Task {
        void run() throws Exception;
    }

    private static Thread startDaemon(AtomicReference<Throwable> failure, Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (Throwable e) {
                failure.compareAndSet(null, e);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void join(Thread thread) throws InterruptedException {
        thread.join(TIMEOUT_MILLIS);
        if (thread.isAlive()) {
            AssertionError timeout = new AssertionError("A thread has not ended within " + TIMEOUT_MILLIS + " ms");
            timeout.setStackTrace(thread.getStackTrace());
            throw timeout;
        }
    }

    private static void rethrow(AtomicReference<Throwable> failure) {
        if (failure.get() != null) {
            throw new AssertionError("A thread failed: " + failure.get(), failure.get());
        }
    }
}

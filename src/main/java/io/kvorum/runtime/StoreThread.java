package io.kvorum.runtime;

import io.kvorum.port.Scheduler;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread of a store whose reads may block. It takes the place of an event loop. Callable from any thread. */
public final class StoreThread implements Scheduler, Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreThread.class);

    private final ScheduledThreadPoolExecutor executor;

    /** Starts the thread with the first task. */
    public StoreThread(String name) {
        executor = new ScheduledThreadPoolExecutor(1, DiskThread.daemons(name), new ThreadPoolExecutor.DiscardPolicy());
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Runs tasks in submission order. */
    @Override
    public void execute(Runnable task) {
        executor.execute(() -> run(task));
    }

    @Override
    public Cancellable after(long delayMillis, Runnable task) {
        ScheduledFuture<?> timer = executor.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
        return () -> timer.cancel(false);
    }

    /** The executor would keep a failure in a future that nobody reads. */
    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("A storage task failed", e);
        }
    }

    /** Ends the thread after the tasks that are due; timers and later tasks are dropped. Does not wait. */
    @Override
    public void close() {
        executor.shutdown();
    }
}

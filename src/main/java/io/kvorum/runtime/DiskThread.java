package io.kvorum.runtime;

import io.kvorum.port.Background;
import java.util.Objects;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A named daemon thread that runs disk work in submission order. The queue is unbounded, because the log submits one task at a time and
 * limits its own batches. Callable from any thread.
 */
public final class DiskThread implements Background, AutoCloseable {
    private final ThreadPoolExecutor executor;
    private final Consumer<Runnable> loop;

    /**
     * Creates the executor, whose thread starts with the first task.
     *
     * @param name the thread's name
     * @param loop runs callbacks in order on the owner's event loop
     */
    public DiskThread(String name, Consumer<Runnable> loop) {
        this(name, 1, loop);
    }

    private DiskThread(String name, int threads, Consumer<Runnable> loop) {
        this.loop = Objects.requireNonNull(loop, "loop");
        this.executor = new ThreadPoolExecutor(
                threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons(name));
    }

    /** Several threads that share the work, which may therefore end in any order. */
    public static DiskThread pool(String name, int threads, Consumer<Runnable> loop) {
        return new DiskThread(name, threads, loop);
    }

    static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
        try {
            executor.execute(() -> {
                T result;
                try {
                    result = work.call();
                } catch (Throwable e) {
                    // Catch errors too, because a lost OutOfMemoryError would leave the writer waiting forever.
                    loop.accept(() -> failed.accept(e));
                    return;
                }
                loop.accept(() -> succeeded.accept(result));
            });
        } catch (RejectedExecutionException e) {
            loop.accept(() -> failed.accept(new IllegalStateException("Disk I/O has been shut down", e)));
        }
    }

    /** Stops the thread after the work submitted so far, without waiting. Later work fails. */
    @Override
    public void close() {
        executor.shutdown();
    }
}

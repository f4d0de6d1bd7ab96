package io.kvorum.runtime.dns;

import io.kvorum.port.Names;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Resolves names with the system's resolver, including its hosts file, search list and name servers. Lookups block, so each runs on its own
 * thread, and one that hangs delays no other.
 */
public final class SystemNames implements Names {
    private static final int IDLE_SECONDS = 5;

    private final Consumer<Runnable> loop;
    private final ThreadPoolExecutor threads;

    /**
     * @param threadName what the threads are called
     * @param loop runs a callback on the owner's event loop
     */
    public SystemNames(String threadName, Consumer<Runnable> loop) {
        this.loop = Objects.requireNonNull(loop, "loop");
        this.threads = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                    Thread thread = new Thread(task, threadName);
                    thread.setDaemon(true);
                    return thread;
                });
    }

    @Override
    public void lookUp(String name, Consumer<List<String>> found, Consumer<Throwable> failed) {
        try {
            threads.execute(() -> resolve(name, found, failed));
        } catch (OutOfMemoryError | RejectedExecutionException e) {
            // The thread limit may have been reached, as in a container. The caller still needs a callback.
            failed.accept(e);
        }
    }

    /** Ends idle threads now instead of after a few seconds. Later lookups fail. */
    void close() {
        threads.shutdown();
    }

    private void resolve(String name, Consumer<List<String>> found, Consumer<Throwable> failed) {
        try {
            List<String> addresses = Stream.of(InetAddress.getAllByName(name))
                    .map(InetAddress::getHostAddress)
                    .toList();
            loop.accept(() -> found.accept(addresses));
        } catch (UnknownHostException | RuntimeException e) {
            loop.accept(() -> failed.accept(e));
        }
    }
}

package io.kvorum.port;

import java.util.function.Consumer;

/**
 * Runs blocking disk work sequentially, off the caller's event loop, and delivers the result on that loop. Production uses one named
 * thread, and a simulation uses tasks in virtual time.
 */
public interface Background {
    /**
     * Runs {@code work} after all work given before, then exactly one of the callbacks on the caller's loop.
     *
     * @param <T> what the work yields
     */
    <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed);

    /** Blocking work. */
    @FunctionalInterface
    interface Work<T> {
        T call() throws Exception;
    }
}

package io.kvorum.port;

/** Runs a task later, on the same single thread (event loop) that the caller runs on. */
public interface Scheduler {
    /**
     * Runs {@code task} once after {@code delayMillis} (0 means as soon as the current task ended).
     *
     * @return cancels the task; cancelling twice, or after it ran, is harmless
     */
    Cancellable after(long delayMillis, Runnable task);

    /**
     * Runs {@code task} after the loop has handled the events that have already arrived. A disk write or call started there can batch all
     * of them.
     */
    default void soon(Runnable task) {
        after(0, task);
    }

    /** Runs {@code task} after the loop has looked for new events once more. Unlike {@link #soon}, a chain of these starves no socket. */
    default void nextTurn(Runnable task) {
        soon(task);
    }

    /** A handle for cancelling a scheduled task. */
    @FunctionalInterface
    interface Cancellable {
        void cancel();
    }
}

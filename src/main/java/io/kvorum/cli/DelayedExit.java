package io.kvorum.cli;

import java.util.concurrent.CompletableFuture;

/** Makes SIGTERM, SIGINT and SIGHUP wait until this is closed. Then the process ends as the signal says, with 128 plus its number. */
final class DelayedExit implements AutoCloseable {
    private final CompletableFuture<Void> signalled = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Thread hook = new Thread(this::delay, "kvorum-exit");

    DelayedExit() {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void delay() {
        signalled.complete(null);
        closed.join();
    }

    CompletableFuture<Void> signalled() {
        return signalled;
    }

    /** Does not return after a signal, so that no other exit status races with that of the signal. */
    @Override
    public void close() {
        closed.complete(null);
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            new CompletableFuture<Void>().join();
        }
    }
}

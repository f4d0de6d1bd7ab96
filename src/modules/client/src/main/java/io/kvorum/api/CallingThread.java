package io.kvorum.api;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;

/** Runs application code on the thread that is waiting for the answer, so that the code sees its own thread locals. */
final class CallingThread implements ApplicationThread {
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();

    @Override
    public <T> CompletableFuture<T> run(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<?> unused = left.thenRun(() -> result.cancel(false));
        tasks.add(() -> ApplicationThread.complete(result, work));
        return result;
    }

    @Override
    public <T> CompletionStage<T> either(Supplier<T> blocking, Supplier<CompletionStage<T>> staged) {
        try {
            return CompletableFuture.completedFuture(blocking.get());
        } catch (io.kvorum.client.UnknownOutcomeException abandoned) {
            throw Thread.currentThread().isInterrupted() ? ExceptionTranslator.interrupted(false, null) : abandoned;
        }
    }

    @Override
    public CompletionStage<?> left() {
        return left;
    }

    /** Returns once the answer is there, or the thread is interrupted. The thread keeps its interrupt status. */
    void workUntil(CompletableFuture<?> answer) {
        CompletableFuture<?> unused = answer.whenComplete((result, failure) -> tasks.add(() -> {}));
        try {
            while (!answer.isDone()) {
                tasks.take().run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Call this only once the outcome is decided. It can cancel the request, and that failure would hide the interrupt. */
    void leave() {
        left.complete(null);
    }
}

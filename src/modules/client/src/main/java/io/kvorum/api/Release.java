package io.kvorum.api;

import io.kvorum.runtime.ThreadBridge;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The release of a lock or a candidacy, once it has been sent. Callbacks of every kind close locks, so a thread that
 * waits for a release finishes it itself, and needs no thread of any pool. Thread-safe.
 */
final class Release {
    private static final Logger LOG = LoggerFactory.getLogger(Release.class);

    private final String name;
    private final CompletableFuture<Void> answer;
    private final UnaryOperator<AsyncResult<Void>> report;
    private final Supplier<Executor> stages;

    /** Null until the release has been reported. */
    private volatile AsyncResult<Void> outcome;

    /** A loss of the lock that was known before the release; null if there was none. */
    private volatile LockLostException knownLoss;

    /** Whether a caller has asked for the outcome. Only the first hears of a loss. */
    private final AtomicBoolean wasAsked = new AtomicBoolean();

    /** @param report tells the {@link CallListener} of the answer, and returns the outcome for the application */
    Release(
            String name,
            CompletableFuture<Void> answer,
            UnaryOperator<AsyncResult<Void>> report,
            Supplier<Executor> stages) {
        this.name = name;
        this.answer = answer;
        this.report = report;
        this.stages = stages;
    }

    /** The release of a lock that needs none, because it was detached. */
    static Release none(String name) {
        return new Release(name, CompletableFuture.completedFuture(null), answered -> answered, () -> Runnable::run);
    }

    void follows(LockLostException loss) {
        knownLoss = loss;
    }

    /** Returns the outcome as a stage like that of any other call. */
    CompletionStage<Void> stage() {
        CompletableFuture<Void> stage = new CompletableFuture<>();
        Executor executor = outcome == null ? stages.get() : Runnable::run;
        boolean isFirst = !wasAsked.getAndSet(true);
        ThreadBridge.complete(stage, answer, executor, answered -> withLoss(reportOnce(answered), isFirst), done -> {});
        return stage;
    }

    /** Waits for the release. The first caller is thrown a loss of the lock, and any other failure is only logged. */
    void await() {
        boolean isFirst = !wasAsked.getAndSet(true);
        CountDownLatch answered = new CountDownLatch(1);
        Future<Void> result = Future.fromCompletionStage(answer).onComplete(any -> answered.countDown());
        AsyncResult<Void> known = Future.succeededFuture();
        try {
            answered.await();
            known = reportOnce(result);
        } catch (InterruptedException e) {
            // The release goes on, and closing the client waits for it.
            Thread.currentThread().interrupt();
        }
        logFailure();
        if (withLoss(known, isFirst).cause() instanceof LockLostException loss) {
            throw loss;
        }
    }

    /** A loss matters more than any other failure of the release. */
    private AsyncResult<Void> withLoss(AsyncResult<Void> reported, boolean isFirst) {
        LockLostException loss = reported.cause() instanceof LockLostException found ? found : knownLoss;
        if (loss == null) {
            return reported;
        }
        return isFirst ? Future.failedFuture(loss) : Future.succeededFuture();
    }

    private synchronized AsyncResult<Void> reportOnce(AsyncResult<Void> answered) {
        if (outcome == null) {
            outcome = report.apply(answered);
        }
        return outcome;
    }

    /** Logs a failure of the release, without waiting for it. */
    void logFailure() {
        logFailure(name, stage());
    }

    static void logFailure(String name, CompletionStage<Void> release) {
        release.exceptionally(failure -> {
            String why = (failure instanceof CompletionException ? failure.getCause() : failure).getMessage();
            LOG.warn(
                    "Failed to release the lock {}, so it may remain held until its lease expires. Cause: {}",
                    Json.encode(name),
                    why);
            return null;
        });
    }
}

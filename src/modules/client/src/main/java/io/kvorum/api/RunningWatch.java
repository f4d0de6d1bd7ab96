package io.kvorum.api;

import io.kvorum.recipe.LeaderObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** A watch of keys or of a leader. */
final class RunningWatch implements Watch {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Runnable stop;

    RunningWatch(io.kvorum.client.Watch watch) {
        this.stop = watch::close;
        watch.ended().whenComplete((closed, failure) -> {
            if (failure == null) {
                ended.complete(null);
            } else {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                ended.completeExceptionally(ExceptionTranslator.of(cause, false));
            }
        });
    }

    RunningWatch(LeaderObserver observer, CallRunner caller) {
        this.stop = new Runnable() {
            @Override
            public void run() {
                if (caller.forget(this)) {
                    observer.close();
                    caller.callBack(() -> ended.complete(null));
                }
            }
        };
        caller.atClose(stop);
    }

    @Override
    public CompletionStage<Void> ended() {
        return ended.copy();
    }

    @Override
    public void close() {
        stop.run();
    }
}

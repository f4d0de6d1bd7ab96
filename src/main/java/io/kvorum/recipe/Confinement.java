package io.kvorum.recipe;

import io.kvorum.runtime.VertxContexts;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Runs work on an event loop context of its own, and answers on the context of the caller. A worker verticle that blocks while it holds a
 * lock would hold up the renewals if they ran on its context.
 */
final class Confinement {
    private final Vertx vertx;
    private final Context context;

    Confinement(Vertx vertx) {
        this.vertx = vertx;
        this.context = VertxContexts.create(vertx);
    }

    Context context() {
        return context;
    }

    /** Runs the work on this context. An exception that it throws fails the future. */
    <T> Future<T> run(Supplier<Future<T>> work) {
        Promise<T> result = VertxContexts.promise(vertx.getOrCreateContext());
        try {
            context.runOnContext(
                    now -> Future.succeededFuture().compose(begun -> work.get()).onComplete(result));
        } catch (RejectedExecutionException e) {
            return Future.failedFuture(new IllegalStateException("The client's Vert.x instance is closed", e));
        }
        return result.future();
    }

    /** Returns a future with the same outcome, whose listeners run on this context. */
    <T> Future<T> adopt(Future<T> foreign) {
        Promise<T> result = VertxContexts.promise(context);
        foreign.onComplete(result);
        return result.future();
    }
}

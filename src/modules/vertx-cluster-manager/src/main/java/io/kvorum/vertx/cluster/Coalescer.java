package io.kvorum.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;

/** Runs some work once at a time. All who ask during a run share the next one, so each caller's run begins after its call. */
final class Coalescer {
    private final Supplier<Future<Void>> work;
    private final Supplier<Future<Void>> pause;
    private boolean isBusy;
    private Promise<Void> next;

    Coalescer(Supplier<Future<Void>> work) {
        this(work, Future::succeededFuture);
    }

    /** @param pause delays the next run after each run */
    Coalescer(Supplier<Future<Void>> work, Supplier<Future<Void>> pause) {
        this.work = work;
        this.pause = pause;
    }

    Future<Void> run() {
        if (next == null) {
            next = Promise.promise();
        }
        Future<Void> result = next.future();
        if (!isBusy) {
            runNext();
        }
        return result;
    }

    private void runNext() {
        Promise<Void> result = next;
        next = null;
        isBusy = result != null;
        if (isBusy) {
            Future.succeededFuture()
                    .compose(now -> work.get())
                    .andThen(result::handle)
                    .eventually(pause)
                    .onComplete(ended -> runNext());
        }
    }
}

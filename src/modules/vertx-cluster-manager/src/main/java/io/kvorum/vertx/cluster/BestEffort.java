package io.kvorum.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.Promise;

/** Waits for the steps of a shutdown, which can do without the store. Once one step has been given up, the others hardly wait. */
final class BestEffort {
    private static final long LIMIT_MILLIS = 2_500;

    /** Enough for a store that has just come back. */
    private static final long LAST_CHANCE_MILLIS = 400;

    private final LoopTimers scheduler;
    private boolean hasGivenUp;
    private long givenUpMillis;

    BestEffort(LoopTimers scheduler) {
        this.scheduler = scheduler;
    }

    /** Yields whether the step has succeeded in time. It is not cancelled otherwise. */
    Future<Boolean> await(Future<?> step) {
        long waitMillis = hasGivenUp ? givenUpMillis + LAST_CHANCE_MILLIS - scheduler.monotonicMillis() : LIMIT_MILLIS;
        Promise<Boolean> result = Promise.promise();
        if (step.succeeded()) {
            return Future.succeededFuture(true);
        }
        step.onComplete(ended -> {
            // A late answer shows that the store is merely slow.
            hasGivenUp &= ended.failed();
            result.tryComplete(ended.succeeded());
        });
        scheduler.after(Math.max(0, waitMillis)).onSuccess(late -> result.tryComplete(false));
        return result.future().andThen(ended -> {
            if (!ended.result() && !hasGivenUp) {
                hasGivenUp = true;
                givenUpMillis = scheduler.monotonicMillis();
            }
        });
    }
}

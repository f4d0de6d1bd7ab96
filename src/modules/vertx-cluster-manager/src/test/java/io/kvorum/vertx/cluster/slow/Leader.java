package io.kvorum.vertx.cluster.slow;

import io.kvorum.recipe.KvLock;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.function.LongConsumer;

/** The manual's loop for a job that runs on one instance at a time. */
class Leader extends VerticleBase {
    private final LongConsumer job;
    private Future<KvLock> lock;

    Leader(LongConsumer job) {
        this.job = job;
    }

    @Override
    public Future<?> start() {
        acquire();
        vertx.setPeriodic(500, tick -> {
            if (lock.succeeded() && lock.result().isHeld()) {
                job.accept(lock.result().token());
            } else if (lock.isComplete()) {
                acquire(); // the lock was lost, or the wait for it has failed
            }
        });
        return Future.succeededFuture();
    }

    private void acquire() {
        lock = vertx.sharedData().getLock("leader").map(KvLock.class::cast);
    }

    @Override
    public Future<?> stop() {
        lock.onSuccess(KvLock::release);
        return Future.succeededFuture();
    }
}

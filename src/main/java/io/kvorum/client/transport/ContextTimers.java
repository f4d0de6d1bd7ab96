package io.kvorum.client.transport;

import io.kvorum.port.Scheduler;
import io.vertx.core.Vertx;

/** A scheduler for Vert.x timers, which fire on the context that set them. */
record ContextTimers(Vertx vertx) implements Scheduler {
    @Override
    public void soon(Runnable task) {
        vertx.runOnContext(now -> task.run());
    }

    @Override
    public Cancellable after(long delayMillis, Runnable task) {
        long timer = vertx.setTimer(delayMillis, id -> task.run());
        return () -> vertx.cancelTimer(timer);
    }
}

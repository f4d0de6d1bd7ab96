package io.kvorum.vertx.cluster;

import io.kvorum.port.Clock;
import io.vertx.core.Future;

/** The time of the member's event loop. */
interface LoopTimers extends Clock {
    /** With 0, succeeds once the tasks that are already queued have run. */
    Future<Void> after(long millis);

    /** Never jumps. Any thread may call it. */
    long monotonicMillis();

    @Override
    default long nanoTime() {
        return monotonicMillis() * 1_000_000;
    }
}

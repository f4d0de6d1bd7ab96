package io.kvorum.vertx.cluster;

import io.kvorum.recipe.Stopwatch;
import io.vertx.core.Future;

/** The time of the member's event loop. */
interface LoopTimers {
    /** With 0, succeeds once the tasks that are already queued have run. */
    Future<Void> after(long millis);

    long wallMillis();

    /** Never jumps. Any thread may call it. */
    long monotonicMillis();

    default Stopwatch startStopwatch() {
        return new Stopwatch(this::wallMillis, () -> monotonicMillis() * 1_000_000);
    }
}

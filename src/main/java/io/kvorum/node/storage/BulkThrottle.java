package io.kvorum.node.storage;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Slows bulk changes down while the table's compaction lags, long before the table would refuse clients' writes. Used on
 * the store's thread.
 *
 * <p>It delays the response to a step, and thereby the caller's next step. A delayed step could instead take effect after
 * its transfer was called off and its records were discarded.
 */
final class BulkThrottle {
    static final long PAUSE_MILLIS = 50;
    /** Half of the time for which a caller waits for the storage. It includes the time that the step takes. */
    static final long MAX_DELAY_MILLIS = 5_000;

    private final BooleanSupplier isLagging;
    private final Clock clock;
    private final Scheduler scheduler;
    /** Whether the table still lagged at the end of the last delay. */
    private boolean isStalled;

    BulkThrottle(BooleanSupplier isLagging, Clock clock, Scheduler scheduler) {
        this.isLagging = isLagging;
        this.clock = clock;
        this.scheduler = scheduler;
    }

    /**
     * Runs a step at once, and yields its result when the table is ready for the next.
     *
     * @throws KvorumException OVERLOADED, without running the step, if the longest delay was not enough
     */
    <T> Future<T> run(Supplier<Future<T>> step) {
        isStalled = isStalled && isLagging.getAsBoolean();
        if (isStalled) {
            throw new KvorumException(
                    FailureCode.OVERLOADED, "Background work is paused until the disk has caught up with compaction");
        }
        long deadlineNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MAX_DELAY_MILLIS);
        return step.get().compose(result -> Future.future(ready -> delay(deadlineNanos, result, ready)));
    }

    private <T> void delay(long deadlineNanos, T result, Promise<T> ready) {
        boolean lags = isLagging.getAsBoolean();
        if (lags && deadlineNanos - clock.nanoTime() > 0) {
            scheduler.after(PAUSE_MILLIS, () -> delay(deadlineNanos, result, ready));
        } else {
            isStalled = lags;
            ready.complete(result);
        }
    }
}

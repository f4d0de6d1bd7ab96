package io.kvorum.client.transport;

import io.kvorum.port.Scheduler;
import java.util.function.BooleanSupplier;

/**
 * The short wait after a batch, during which only full batches leave. The callers of a batch get their results together, and most make their next
 * calls at once. If the first of these left alone, the batches would get ever smaller. The wait also lets the batches to other endpoints
 * end: batches that leave together share the fsyncs of the replicas. Used on one context.
 */
final class Linger {
    private static final long RETURN_MILLIS = 1;

    /** An endpoint that is slower than the others costs their calls no more than this. */
    private static final long LONGEST_MILLIS = 4;

    private final Scheduler scheduler;
    private final BooleanSupplier batchIsUnderWay;
    private final Runnable ended;

    /** Callers of batches that have just ended, who have made no further call yet. */
    private int expected;

    /** Null unless calls are gathering. */
    private Scheduler.Cancellable patience;

    /** @param ended is told when the calls may leave */
    Linger(Scheduler scheduler, BooleanSupplier batchIsUnderWay, Runnable ended) {
        this.scheduler = scheduler;
        this.batchIsUnderWay = batchIsUnderWay;
        this.ended = ended;
    }

    boolean isOn() {
        return patience != null;
    }

    /** Other batches get as long again as this one took. */
    void batchEnded(int calls, long tookMillis) {
        if (!isOn()) {
            long forOthers = batchIsUnderWay.getAsBoolean() ? Math.min(tookMillis, LONGEST_MILLIS) : 0;
            patience = scheduler.after(Math.max(RETURN_MILLIS, forOthers), this::end);
        }
        expected += calls;
    }

    void callCame() {
        if (isOn() && --expected <= 0 && !batchIsUnderWay.getAsBoolean()) {
            end();
        }
    }

    private void end() {
        patience.cancel();
        patience = null;
        expected = 0;
        ended.run();
    }
}

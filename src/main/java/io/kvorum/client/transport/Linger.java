package io.kvorum.client.transport;

import io.kvorum.port.Scheduler;
import java.util.function.BooleanSupplier;

/**
 * The short wait after a batch has ended, during which only full batches are sent. The callers of a batch get their
 * results together, and most make their next call at once. If the first of these calls were sent alone, batches would
 * get smaller and smaller. The wait also lets the batches to other endpoints end, because batches that are sent
 * together share the replicas' fsyncs. Confined to one context.
 */
final class Linger {
    private static final long RETURN_MILLIS = 1;

    /** The maximum delay that a slow endpoint adds to the calls for other endpoints. */
    private static final long LONGEST_MILLIS = 4;

    private final Scheduler scheduler;
    private final BooleanSupplier batchIsUnderWay;
    private final Runnable ended;

    /** The number of callers whose batch has just ended, and that have not made their next call yet. */
    private int expected;

    /** The timer that ends the wait; null unless calls are being held back. */
    private Scheduler.Cancellable patience;

    /** Creates a wait that runs {@code ended} whenever the held calls may be sent. */
    Linger(Scheduler scheduler, BooleanSupplier batchIsUnderWay, Runnable ended) {
        this.scheduler = scheduler;
        this.batchIsUnderWay = batchIsUnderWay;
        this.ended = ended;
    }

    boolean isOn() {
        return patience != null;
    }

    /**
     * Starts the wait, unless it is running. Other batches in flight get as much additional time as this batch took.
     */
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

package io.kvorum.client;

import io.kvorum.port.Scheduler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The outboxes of one client. The callers of a batch get their results together, and most make their next calls at once. If the first of
 * these left alone, the batches would get ever smaller. So after a batch, calls gather until as many have come back, or for a moment. That
 * is counted for all endpoints together, because the next call of a caller may be for another one. Used on one context.
 */
final class Outboxes {
    private static final long RETURN_MILLIS = 1;

    private final HttpTransport transport;
    private final Scheduler scheduler;
    private final Map<Endpoint, Outbox> byEndpoint = new LinkedHashMap<>();
    /** Callers of batches that have just ended, who have made no further call yet. */
    private int expected;

    private Scheduler.Cancellable patience = () -> {};

    Outboxes(HttpTransport transport, Scheduler scheduler) {
        this.transport = transport;
        this.scheduler = scheduler;
    }

    Scheduler scheduler() {
        return scheduler;
    }

    void add(Endpoint endpoint, Outbox.Call call) {
        byEndpoint
                .computeIfAbsent(endpoint, first -> new Outbox(transport, this, endpoint))
                .add(call);
        if (expected > 0 && --expected == 0) {
            stopGathering();
        }
    }

    void batchEnded(int calls) {
        if (expected == 0) {
            patience = scheduler.after(RETURN_MILLIS, this::stopGathering);
        }
        expected += calls;
    }

    boolean isGathering() {
        return expected > 0;
    }

    private void stopGathering() {
        patience.cancel();
        expected = 0;
        List.copyOf(byEndpoint.values()).forEach(Outbox::flush);
    }
}

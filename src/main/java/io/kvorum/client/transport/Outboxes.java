package io.kvorum.client.transport;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.port.Scheduler;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The {@link Outbox}es of one client. They share one {@link Linger}, because a caller's next call may go to another
 * endpoint. Confined to one context.
 */
public final class Outboxes {
    private final HttpTransport transport;
    private final Scheduler scheduler;
    private final Map<Endpoint, Outbox> byEndpoint = new LinkedHashMap<>();
    private final Linger linger;

    /** Reads have limiters of their own, so that they never wait behind writes that hang. */
    private final Map<Endpoint, Limiter> readLimiters = new HashMap<>();

    private final Map<Endpoint, Limiter> writeLimiters = new HashMap<>();

    Outboxes(HttpTransport transport, Scheduler scheduler) {
        this.transport = transport;
        this.scheduler = scheduler;
        this.linger = new Linger(scheduler, this::isAnyBusy, this::flushAll);
    }

    private boolean isAnyBusy() {
        for (Outbox outbox : byEndpoint.values()) {
            if (outbox.isBusy()) {
                return true;
            }
        }
        return false;
    }

    private void flushAll() {
        List.copyOf(byEndpoint.values()).forEach(Outbox::flush);
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    Limiter limiter(Endpoint endpoint, KvRequest request) {
        return (request.operation().isWrite() ? writeLimiters : readLimiters)
                .computeIfAbsent(endpoint, first -> new Limiter(transport.options(), scheduler, transport::nowNanos));
    }

    boolean isFull(Endpoint endpoint) {
        Outbox outbox = byEndpoint.get(endpoint);
        return outbox != null && outbox.isFull();
    }

    void add(Endpoint endpoint, Outbox.Call call) {
        byEndpoint
                .computeIfAbsent(endpoint, first -> new Outbox(transport, scheduler, linger, endpoint))
                .add(call);
        linger.callCame();
    }

    /** Drops the outboxes of the other endpoints, unless they still hold calls. */
    void retain(Set<Endpoint> inUse) {
        readLimiters.keySet().retainAll(inUse);
        writeLimiters.keySet().retainAll(inUse);
        byEndpoint
                .entrySet()
                .removeIf(entry ->
                        !inUse.contains(entry.getKey()) && entry.getValue().calls() == 0);
    }

    /** Whether so many calls are queued, in flight or expected that one more is likely to share a batch. */
    boolean expectBatches() {
        if (linger.isOn()) {
            return true;
        }
        int calls = 0;
        for (Outbox outbox : byEndpoint.values()) {
            calls += outbox.calls();
        }
        return calls >= Outbox.BUSY;
    }
}

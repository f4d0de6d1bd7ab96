package io.kvorum.node;

import io.kvorum.cluster.NodeHealth;
import io.kvorum.http.health.HealthSource;
import io.kvorum.port.Clock;
import io.kvorum.storage.quota.Quotas;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** A node's lifecycle status, as health checks see it. Written by {@link NodeWiring}, and readable from any thread. */
final class NodeState implements HealthSource {
    private final Clock clock;
    private final LongSupplier timeForIds;
    private final Supplier<Quotas> quotas;
    private final long startedNanos;
    private final NodeHealth health = new NodeHealth();
    private volatile Status status = Status.STARTING;

    NodeState(Clock clock, LongSupplier timeForIds, Supplier<Quotas> quotas) {
        this.quotas = quotas;
        this.timeForIds = timeForIds;
        this.clock = clock;
        this.startedNanos = clock.nanoTime();
    }

    /** Sets the status, unless it is already {@link HealthSource.Status#STOPPING}, which is final. */
    synchronized void enter(Status next) {
        if (status != Status.STOPPING) {
            status = next;
        }
    }

    @Override
    public long timeForIds() {
        return timeForIds.getAsLong();
    }

    @Override
    public Quotas quotas() {
        return quotas.get();
    }

    @Override
    public Status status() {
        return status;
    }

    @Override
    public NodeHealth node() {
        return health;
    }

    @Override
    public long uptimeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startedNanos);
    }
}

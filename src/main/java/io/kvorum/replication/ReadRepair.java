package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.RepairPlan;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Read repair: sends the merged record that a read computed to the stale replicas. */
public final class ReadRepair {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;

    /** Whether the read is so old that its record could resurrect a purged key; see {@link #forRead}. */
    private final BooleanSupplier isTooLate;

    public ReadRepair(ReplicationSettings settings, ReplicationPorts ports) {
        this(settings, ports, () -> false);
    }

    private ReadRepair(ReplicationSettings settings, ReplicationPorts ports, BooleanSupplier isTooLate) {
        this.settings = settings;
        this.ports = ports;
        this.isTooLate = isTooLate;
    }

    /**
     * The repair for a client's read, which sends nothing long after the read's deadline. Purges do not ask a coordinator
     * that is not a replica, so the key may have been deleted and purged while this node was frozen.
     *
     * @param beganMillis {@link io.kvorum.port.Clock#machineMillis} when the read began. The monotonic clock can stand
     *     still while a machine is suspended
     */
    public ReadRepair forRead(long deadlineNanos, long beganMillis) {
        Retention retention = settings.retention();
        long graceMillis = retention.underWayMillis() / 2;
        long lastNanos = deadlineNanos + TimeUnit.MILLISECONDS.toNanos(graceMillis);
        long lastMillis = beganMillis + retention.longestRequestMillis() + graceMillis;
        // The limit holds even if this node keeps tombstones forever, because the others purge while it is frozen.
        return new ReadRepair(
                settings,
                ports,
                () -> graceMillis > 0
                        && (ports.clock().nanoTime() - lastNanos > 0
                                || ports.clock().machineMillis() > lastMillis));
    }

    /**
     * Whether replicas that lack this merged record should get it. Once a record is no longer needed, some replicas
     * have purged it and the others will.
     */
    public boolean shouldRepair(Record mergedOrNull) {
        return mergedOrNull != null
                && !settings.retention().isPurgeable(mergedOrNull, ports.clock().wallMillis());
    }

    /**
     * Repairs the plan's stale replicas in the background. If a repair fails, the next read finds the replica stale
     * again.
     */
    void run(RepairPlan plan) {
        for (String node : plan.stale()) {
            send(node, plan.merged());
        }
    }

    /** Repairs one replica, and completes when the replica has the merged record on disk. */
    public Future<Void> send(String node, Record merged) {
        if (isTooLate.getAsBoolean()) {
            return Future.failedFuture(
                    new KvorumException(FailureCode.DEADLINE_EXPIRED, "The read is too old to repair a replica"));
        }
        long callDeadlineNanos = ports.nanosIn(settings.peerTimeoutMillis());
        return ports.replicas().copy(node, merged, callDeadlineNanos).onComplete(done -> {
            if (done.succeeded()) {
                ports.listener().repaired(node);
            } else {
                ports.listener().repairFailed(node);
            }
        });
    }
}

package io.kvorum.replication;

import io.kvorum.quorum.RepairPlan;
import io.kvorum.version.Record;
import io.vertx.core.Future;

/** Read repair: sends the merged record that a read computed to the stale replicas. */
public final class ReadRepair {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;

    public ReadRepair(ReplicationSettings settings, ReplicationPorts ports) {
        this.settings = settings;
        this.ports = ports;
    }

    /**
     * Whether replicas that lack this merged record should get it. Once a record is no longer needed, some replicas
     * have purged it and the others will.
     */
    public boolean isWorthwhile(Record mergedOrNull) {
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
        long until = ports.nanosIn(settings.peerTimeoutMillis());
        return ports.replicas().copy(node, merged, until).onComplete(done -> {
            if (done.succeeded()) {
                ports.listener().repaired(node);
            } else {
                ports.listener().repairFailed(node);
            }
        });
    }
}

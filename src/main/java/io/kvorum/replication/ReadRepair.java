package io.kvorum.replication;

import io.kvorum.quorum.RepairPlan;
import io.kvorum.version.Record;
import io.vertx.core.Future;

/** Brings stale replicas to the merge that a read computed. */
public final class ReadRepair {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;

    public ReadRepair(ReplicationSettings settings, ReplicationPorts ports) {
        this.settings = settings;
        this.ports = ports;
    }

    /**
     * Whether replicas that lack this merge of their states should get it. When nobody has to know of it any more, some have forgotten it,
     * and the others will.
     */
    public boolean isWorthwhile(Record mergedOrNull) {
        return mergedOrNull != null
                && !settings.retention()
                        .isForgettable(mergedOrNull, ports.clock().wallMillis());
    }

    /** Repairs every stale replica of the plan; nobody waits, and what fails is found again by the next read. */
    void run(RepairPlan plan) {
        for (String node : plan.stale()) {
            send(node, plan.merged());
        }
    }

    /** Repairs one replica; completes when it has the merge on disk. */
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

package io.kvorum.replication.purge;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.Retention;
import io.kvorum.storage.table.Expired;
import java.util.function.BooleanSupplier;

/**
 * A periodic sweep that frees values, or receipts, once they have expired by every node's clock. A tombstone keeps the
 * dot, timestamp and promise until the record is purged. The sweep asks no other node, so it works while members are
 * down. Used on the coordinator's loop.
 */
final class ExpiredValueSweep {
    private static final long REST_MILLIS = 2;

    private final Expired kind;
    private final long delayMillis;
    private final Retention retention;
    private final ReplicationPorts ports;
    private final BooleanSupplier enabled;
    private final PurgeStorage storage;
    private Scheduler.Cancellable next = () -> {};
    private boolean stopped;

    /**
     * Creates the sweep for one kind of expired data.
     *
     * @param delayMillis how long a record must have been due by every clock
     * @param enabled whether all members know that such a tombstone wins over its value, and this node's clock is
     *     confirmed
     */
    ExpiredValueSweep(
            Expired kind,
            long delayMillis,
            Retention retention,
            ReplicationPorts ports,
            BooleanSupplier enabled,
            PurgeStorage storage) {
        this.kind = kind;
        this.delayMillis = delayMillis;
        this.retention = retention;
        this.ports = ports;
        this.enabled = enabled;
        this.storage = storage;
    }

    /** Schedules the next sweep. Callers outside this class call it once. */
    void start() {
        later(ExpiredRecordPurge.EVERY_MILLIS, null);
    }

    void stop() {
        stopped = true;
        next.cancel();
    }

    private void later(long millis, String from) {
        if (!stopped) {
            next = ports.scheduler().after(millis, () -> sweep(from));
        }
    }

    private void sweep(String from) {
        if (!enabled.getAsBoolean()) {
            start();
            return;
        }
        long until = retention.purgeableMillis(ports.clock().wallMillis()) - delayMillis;
        storage.dropExpiredValues(kind, until, from).onComplete((cursor, failure) -> {
            if (failure != null || cursor == null) {
                start();
            } else {
                later(REST_MILLIS, cursor);
            }
        });
    }
}

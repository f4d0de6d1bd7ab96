package io.kvorum.replication.repair;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.Retention;
import java.util.function.BooleanSupplier;

/**
 * Frees the values of reserved keys once they have expired by every clock. Dot, timestamp and promise stay until {@link
 * ReservedKeyPurge} removes them. The node asks nobody, so this works while members are down. Used on the coordinator's loop.
 */
final class ExpiredValueSweep {
    private static final long REST_MILLIS = 2;

    private final Retention retention;
    private final ReplicationPorts ports;
    private final BooleanSupplier enabled;
    private final RepairStorage storage;
    private Scheduler.Cancellable next = () -> {};
    private boolean stopped;

    /** @param enabled whether all members know that such a tombstone wins over the value, and this node knows the time */
    ExpiredValueSweep(Retention retention, ReplicationPorts ports, BooleanSupplier enabled, RepairStorage storage) {
        this.retention = retention;
        this.ports = ports;
        this.enabled = enabled;
        this.storage = storage;
    }

    /** Begins to look for such values; to be called once. */
    void start() {
        later(Forgetting.EVERY_MILLIS, null);
    }

    /** Frees nothing more. */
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
        storage.dropExpiredValues(retention.forgettableMillis(ports.clock().wallMillis()), from)
                .onComplete((cursor, failure) -> {
                    if (failure != null || cursor == null) {
                        start();
                    } else {
                        later(REST_MILLIS, cursor);
                    }
                });
    }
}

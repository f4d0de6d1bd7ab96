package io.kvorum.replication.purge;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.members.KeyHolders;
import io.kvorum.replication.quarantine.PurgeStatuses;
import io.kvorum.replication.walk.PacedWalk;
import io.kvorum.storage.table.Expired;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Measures the tombstones that this node cannot purge because members are down. It counts all that an early purge could
 * otherwise remove, so that an operator is warned before the space is needed. Used on the coordinator's loop.
 */
final class HeldBackScan {
    private static final long EVERY_MILLIS = 30_000;

    /** The pause after a scan, as a multiple of its duration. The scans grow for as long as a member stays down. */
    private static final int RESTS = 10;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Purges.Host host;
    private final PurgeStatuses statuses;
    private boolean stopped;
    private Scheduler.Cancellable next = () -> {};
    private PacedWalk walk;
    private volatile long bytes;

    HeldBackScan(ReplicationSettings settings, ReplicationPorts ports, Purges.Host host, PurgeStatuses statuses) {
        this.settings = settings;
        this.ports = ports;
        this.host = host;
        this.statuses = statuses;
    }

    void start() {
        if (settings.retention().isLimited()) {
            next = ports.scheduler().after(EVERY_MILLIS, this::begin);
        }
    }

    void stop() {
        stopped = true;
        next.cancel();
        if (walk != null) {
            walk.stop();
        }
    }

    /** The size of those tombstones at the last scan. Callable from any thread. */
    long bytes() {
        return bytes;
    }

    private void begin() {
        List<String> members = host.members().membership().ring().nodes();
        Set<String> down = PurgePermit.down(members, ports);
        if (down.isEmpty() || !members.contains(settings.self())) {
            bytes = 0;
            start();
            return;
        }
        // The check of a member's files may be waiting for the members that are down.
        statuses.isAnyQuarantined().onSuccess(arePaused -> {
            if (!stopped) {
                scan(down, arePaused);
            }
        });
    }

    private void scan(Set<String> down, boolean arePaused) {
        long due = ports.clock().wallMillis() - settings.retention().shortened().keepMillis();
        walk = new PacedWalk(
                ports,
                host.storage().expired(Expired.TOMBSTONES, due),
                new Visit(host.formerReplicas().holders(), down, arePaused));
        walk.start();
    }

    private final class Visit implements PacedWalk.Visitor {
        private final KeyHolders holders;
        private final Set<String> down;
        private final boolean areAllHeldBack;
        private final long beganNanos = ports.clock().nanoTime();
        private long found;

        Visit(KeyHolders holders, Set<String> down, boolean arePaused) {
            this.holders = holders;
            this.down = down;
            this.areAllHeldBack = arePaused || !holders.canDoWithout(down);
        }

        @Override
        public boolean wants(String key) {
            return areAllHeldBack || holders.isHeldBy(key, down);
        }

        @Override
        public Future<?> visit(List<Replicas.Held> records, PacedWalk.Part part) {
            found += records.stream()
                    .mapToLong(held -> held.record().line().length)
                    .sum();
            return Future.succeededFuture();
        }

        @Override
        public void giveUp(Set<String> nodes) {
            // This visitor calls no other node.
        }

        @Override
        public boolean isDone() {
            return false;
        }

        @Override
        public void ended(boolean whole) {
            bytes = whole ? found : Math.max(bytes, found);
            long took = TimeUnit.NANOSECONDS.toMillis(ports.clock().nanoTime() - beganNanos);
            next = ports.scheduler().after(Math.max(EVERY_MILLIS, RESTS * took), HeldBackScan.this::begin);
        }
    }
}

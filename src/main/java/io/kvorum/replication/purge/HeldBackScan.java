package io.kvorum.replication.purge;

import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.members.KeyHolders;
import io.kvorum.replication.quarantine.PurgeConditions;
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

    private final BackgroundContext context;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Purges.Host host;
    private final PurgeConditions conditions;
    private volatile long bytes;

    HeldBackScan(BackgroundContext context, Purges.Host host, PurgeConditions conditions) {
        this.context = context;
        this.settings = context.settings();
        this.ports = context.ports();
        this.host = host;
        this.conditions = conditions;
    }

    void start() {
        if (settings.retention().isLimited()) {
            context.scope().repeat(EVERY_MILLIS, this::measure);
        }
    }

    /** The size of those tombstones at the last scan. Callable from any thread. */
    long bytes() {
        return bytes;
    }

    /** Yields the pause before the next measurement. */
    private Future<Long> measure() {
        List<String> members = host.members().membership().ring().nodes();
        Set<String> down = PurgePermit.down(members, ports);
        if (host.formerReplicas().holders().exceptExcluded(down).isEmpty() || !members.contains(settings.self())) {
            bytes = 0;
            return Future.succeededFuture(EVERY_MILLIS);
        }
        // The check of a member's files may be waiting for the members that are down.
        return conditions.isAnyQuarantined().compose(arePaused -> scan(down, arePaused));
    }

    private Future<Long> scan(Set<String> down, boolean arePaused) {
        long due = ports.clock().wallMillis() - settings.retention().shortened().keepMillis();
        long beganNanos = ports.clock().nanoTime();
        Visit visit = new Visit(host.formerReplicas().holders(), down, arePaused);
        PacedWalk walk = new PacedWalk(context, host.storage().expired(Expired.TOMBSTONES, due), visit);
        return walk.run().map(whole -> {
            bytes = whole ? visit.found : Math.max(bytes, visit.found);
            long took = TimeUnit.NANOSECONDS.toMillis(ports.clock().nanoTime() - beganNanos);
            return Math.max(EVERY_MILLIS, RESTS * took);
        });
    }

    private static final class Visit implements PacedWalk.Visitor {
        private final KeyHolders holders;
        private final Set<String> down;
        private final boolean areAllHeldBack;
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
        public Future<?> visit(List<Replicas.DigestedRecord> records, PacedWalk.Part part) {
            found += records.stream()
                    .mapToLong(held -> held.record().line().length)
                    .sum();
            return Future.succeededFuture();
        }

        @Override
        public boolean isDone() {
            return false;
        }
    }
}

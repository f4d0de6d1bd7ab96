package io.kvorum.replication.purge;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.walk.PacedWalk;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.storage.table.Expired;
import io.kvorum.version.Level;
import java.util.List;
import java.util.function.Predicate;

/**
 * Makes {@link TombstonePurge} remove tombstones as early as is safe while this node, or one of its quotas, is short of
 * space. A cache may stay at its quota permanently, so a quota shortens the retention only of its own keys. Used on the
 * coordinator's loop.
 */
final class EarlyPurge {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Purges.Host host;
    private final TombstonePurge purge;
    private Scheduler.Cancellable next = () -> {};
    private PacedWalk walk;
    private boolean stopped;

    EarlyPurge(ReplicationSettings settings, ReplicationPorts ports, Purges.Host host, TombstonePurge purge) {
        this.settings = settings;
        this.ports = ports;
        this.host = host;
        this.purge = purge;
    }

    void start() {
        if (settings.retention().isLimited() && !stopped) {
            next = ports.scheduler().after(ExpiredRecordPurge.EVERY_MILLIS, this::check);
        }
    }

    void stop() {
        stopped = true;
        next.cancel();
        if (walk != null) {
            walk.stop();
        }
    }

    private void check() {
        List<String> members = host.members().membership().ring().nodes();
        if (!host.members().levels().isReached(Level.RETRYABLE_WRITES) || !members.contains(settings.self())) {
            start();
            return;
        }
        List<String> down =
                members.stream().filter(node -> !ports.replicas().isUp(node)).toList();
        host.storage().checkRoom(down).otherwise(List.of()).onSuccess(prefixes -> {
            boolean isShort = !prefixes.isEmpty();
            if (isShort && !stopped && host.formerReplicas().holders().canDoWithout(down)) {
                begin(key -> prefixes.stream().anyMatch(key::startsWith));
            } else {
                start();
            }
        });
    }

    private void begin(Predicate<String> wanted) {
        Retention shortened = settings.retention().shortened();
        RecordWalk tombstones =
                host.storage().expired(Expired.TOMBSTONES, ports.clock().wallMillis() - shortened.keepMillis());
        walk = purge.walkOf(tombstones, wanted, shortened, this::start);
        walk.start();
    }
}

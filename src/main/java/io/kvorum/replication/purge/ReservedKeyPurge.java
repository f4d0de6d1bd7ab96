package io.kvorum.replication.purge;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.quarantine.OldFiles;
import io.kvorum.replication.walk.PacedWalk;
import io.kvorum.ring.Ring;
import io.kvorum.storage.table.Expired;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Level;
import io.kvorum.version.ReservedKeys;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;

/**
 * Removes reserved keys soon after they have expired or were deleted. Otherwise idempotency keys, or a lock for each
 * order, would fill a node long before {@link TombstonePurge} reaches them. Used on the coordinator's loop.
 */
final class ReservedKeyPurge {
    /** Promise floors are whole seconds, so that one scan seldom has to write the floor more than once. */
    private static final long FLOOR_STEP_MILLIS = 1_000;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Purges.Host host;
    private final Membership membership;
    private final OldFiles oldFiles;
    private Scheduler.Cancellable next = () -> {};
    private PacedWalk walk;

    ReservedKeyPurge(ReplicationSettings settings, ReplicationPorts ports, Purges.Host host, OldFiles oldFiles) {
        this.oldFiles = oldFiles;
        this.settings = settings;
        this.ports = ports;
        this.host = host;
        this.membership = host.members().membership();
    }

    /**
     * Whether the cluster's level allows this purge, and this node's clock is confirmed. A cluster that keeps siblings
     * does not use promises, and removes such keys like all others.
     */
    boolean mayRemove() {
        return settings.policy() == ConflictPolicy.LWW
                && host.members().levels().isReached(Level.PROMISE_FLOOR)
                && ports.clock().isConfirmed();
    }

    /**
     * Whether a purge is safe now. It is not while the voters change or key ranges are being transferred to this node,
     * because a node that was not asked could then hand over an old value.
     */
    private boolean mayPurge() {
        return mayRemove() && host.paxos().gate().isAtRest() && host.transfer().isAtRest();
    }

    /** Serves a {@link ReservedPurgeRequest} from any member, including this node. */
    Future<List<Boolean>> answer(ReservedPurgeRequest request) {
        return mayPurge()
                ? oldFiles.advance()
                        .ifWitnessed(() -> host.storage().purge(request))
                        .map(answers -> mayPurge() ? answers : null)
                : Future.succeededFuture();
    }

    private Future<List<Boolean>> ask(String node, ReservedPurgeRequest request) {
        return node.equals(settings.self())
                ? answer(request)
                : membership
                        .topology()
                        .find(node)
                        .map(member -> host.peers().purge(member, request))
                        .orElseGet(Future::succeededFuture);
    }

    /** Schedules the next scan, unless tombstones are kept forever. Callers outside this class call it once. */
    void start() {
        if (settings.retention().isLimited()) {
            next = ports.scheduler().after(ExpiredRecordPurge.EVERY_MILLIS, this::begin);
        }
    }

    void stop() {
        next.cancel();
        if (walk != null) {
            walk.stop();
        }
    }

    private void begin() {
        // A member whose clock is behind by the maximum skew must still accept the floor.
        long behind = settings.retention().purgeableMillis(ports.clock().wallMillis());

        long since = settings.retention().highestFloorMillis(behind) / FLOOR_STEP_MILLIS * FLOOR_STEP_MILLIS;
        walk = new PacedWalk(ports, host.storage().expired(Expired.RESERVED_KEYS, since), new Visit(membership.ring()));
        walk.start();
    }

    /**
     * One scan over the unused reserved keys, under one ring. Every node scans, and the first node to reach a key
     * removes it from all members.
     */
    private final class Visit implements PacedWalk.Visitor {
        private final Ring by;
        private final PurgePermit permit = new PurgePermit(oldFiles.statuses()::verifyAndInheritAge);
        private boolean someAreSilent;

        Visit(Ring by) {
            this.by = by;
        }

        @Override
        public boolean wants(String key) {
            return true;
        }

        @Override
        public Future<?> visit(List<Replicas.Held> records, PacedWalk.Part part) {
            return permit.whenGranted(part, () -> purge(records, part));
        }

        private Future<?> purge(List<Replicas.Held> records, PacedWalk.Part part) {
            long floor = floorAbove(records);
            List<String> keys =
                    records.stream().map(held -> held.record().key()).toList();
            return askAll(new ReservedPurgeRequest(floor, keys, false), part).compose(answers -> {
                if (!answers.areComplete() || isDone()) {
                    return Future.succeededFuture();
                }
                List<String> agreed = answers.agreed(keys);
                return Future.join(remove(floor, agreed, part), repair(keys, Set.copyOf(agreed)));
            });
        }

        /**
         * The lowest floor that covers these keys. It is not taken from the clock, because a floor that a wrong clock
         * had raised would push all later ballots into the future.
         */
        private long floorAbove(List<Replicas.Held> records) {
            long latest = records.stream()
                    .mapToLong(
                            held -> ReservedKeys.unusedSinceMillis(held.record().versioned()))
                    .max()
                    .orElse(0);
            return (latest + FLOOR_STEP_MILLIS - 1) / FLOOR_STEP_MILLIS * FLOOR_STEP_MILLIS;
        }

        private Future<?> remove(long floor, List<String> agreed, PacedWalk.Part part) {
            if (agreed.isEmpty()) {
                return Future.succeededFuture();
            }
            return askAll(new ReservedPurgeRequest(floor, agreed, true), part)
                    .onSuccess(answers -> ports.listener().purged(answers.removed(agreed)));
        }

        /**
         * Repairs the keys to whose removal a member objected. That member has usually missed the last write, and the
         * key may never be read again, so read repair would not help.
         */
        private Future<?> repair(List<String> keys, Set<String> agreed) {
            return Future.join(keys.stream()
                    .filter(key -> !agreed.contains(key))
                    .map(host.coordinator()::repair)
                    .toList());
        }

        private Future<PurgeAnswers> askAll(ReservedPurgeRequest request, PacedWalk.Part part) {
            return PurgeAnswers.askAll(by, part, node -> ask(node, request));
        }

        @Override
        public void giveUp(Set<String> nodes) {
            someAreSilent = true;
        }

        @Override
        public boolean isDone() {
            return someAreSilent
                    || membership.ring() != by
                    || !mayPurge()
                    || !by.nodes().stream().allMatch(ports.replicas()::isUp);
        }

        @Override
        public void ended(boolean whole) {
            start();
        }
    }
}

package io.kvorum.replication.repair;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.ring.Ring;
import io.kvorum.version.ReservedKeys;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Frees the memory of reserved keys soon after they have expired or were deleted. Idempotency keys and a lock for each order would
 * fill a node long before {@link TombstonePurge} comes to them.
 *
 * <ol>
 *   <li>{@link ExpiredValueSweep} leaves a tombstone in place of each value that has expired.
 *   <li>A node finds reserved keys without a value that have been unused for longer than any request takes.
 *   <li>Every member raises its promise floor above these keys, on disk, and says whether it holds nothing else of them.
 *   <li>If all members say so, each removes the keys. A removal that reaches only some members is finished by a later walk.
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>All members must agree, not only a quorum. A conditional write of unknown outcome may lie on the silent one, and would take
 *       effect after its condition has ceased to hold.
 *   <li>A member that holds nothing raises its floor too. Otherwise it would take the late step that the others refuse.
 *   <li>The floor refuses steps of rounds, and copies of reserved values. It never hides a record that a replica holds.
 *   <li>A request whose first attempt lies below the floor is not tried again. The key that showed its outcome may be gone.
 *   <li>A key that had a plain write stays as long as that write could come back; see {@link ReservedKeys}.
 *   <li>The floor stays a whole request behind the clock. So no plain write is acknowledged below it, where a tombstone that another
 *       replica still holds would win over it.
 * </ol>
 *
 * <p>Used on the coordinator's loop.
 */
public final class ReservedKeyPurge {
    /** Floors are whole seconds, so that one walk seldom has to write the floor more than once. */
    private static final long FLOOR_STEP_MILLIS = 1_000;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Host host;
    private final Supplier<Ring> ring;
    private Scheduler.Cancellable next = () -> {};
    private PacedWalk walk;

    /** The node that the purge is a part of. */
    public interface Host {
        /** Whether this node can take part at present. */
        boolean mayPurge();

        /** Leads over this node's reserved keys that hold no value and have been unused since that time, in milliseconds since 1970. */
        RecordWalk unusedKeys(long sinceMillis);

        /** Asks a member, this node included; yields what {@link ReservedPurgeRequest} says. */
        Future<List<Boolean>> ask(String node, ReservedPurgeRequest request);

        /** Brings the key's replicas together. */
        Future<?> repair(String key);
    }

    /** @param ring the ring of the topology in force */
    public ReservedKeyPurge(ReplicationSettings settings, ReplicationPorts ports, Host host, Supplier<Ring> ring) {
        this.settings = settings;
        this.ports = ports;
        this.host = host;
        this.ring = ring;
    }

    /** Begins to look for such keys, unless tombstones are kept for ever; to be called once. */
    public void start() {
        if (settings.retention().isLimited()) {
            next = ports.scheduler().after(Forgetting.EVERY_MILLIS, this::begin);
        }
    }

    /** Removes nothing more. */
    public void stop() {
        next.cancel();
        if (walk != null) {
            walk.stop();
        }
    }

    private void begin() {
        // A member whose clock is behind by all that is allowed must still accept the floor.
        long behind = settings.retention().forgettableMillis(ports.clock().wallMillis());
        long since = settings.retention().highestFloorMillis(behind) / FLOOR_STEP_MILLIS * FLOOR_STEP_MILLIS;
        walk = new PacedWalk(ports, host.unusedKeys(since), new Visit(ring.get()));
        walk.start();
    }

    /** One walk over all such keys, by one ring. Every node walks: the first to come to a key removes it for all. */
    private final class Visit implements PacedWalk.Visitor {
        private final Ring by;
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
            long floor = floorAbove(records);
            List<String> keys =
                    records.stream().map(held -> held.record().key()).toList();
            return askAll(new ReservedPurgeRequest(floor, keys, false), part).compose(agreed -> {
                if (agreed == null || isDone()) {
                    return Future.succeededFuture();
                }
                return Future.join(remove(floor, agreed, part), repair(keys, agreed));
            });
        }

        /** No higher than these keys need: a floor that a wrong clock had raised would push all later rounds into the future. */
        private long floorAbove(List<Replicas.Held> records) {
            long latest = records.stream()
                    .mapToLong(
                            held -> ReservedKeys.unusedSinceMillis(held.record().versioned()))
                    .max()
                    .orElse(0);
            return (latest + FLOOR_STEP_MILLIS - 1) / FLOOR_STEP_MILLIS * FLOOR_STEP_MILLIS;
        }

        private Future<?> remove(long floor, Set<String> agreed, PacedWalk.Part part) {
            if (agreed.isEmpty()) {
                return Future.succeededFuture();
            }
            return askAll(new ReservedPurgeRequest(floor, List.copyOf(agreed), true), part)
                    .onSuccess(gone -> ports.listener().purged(gone == null ? 0 : gone.size()));
        }

        /** A member that objects has mostly missed the last write, and nobody may read the key again to mend that. */
        private Future<?> repair(List<String> keys, Set<String> agreed) {
            return Future.join(keys.stream()
                    .filter(key -> !agreed.contains(key))
                    .map(host::repair)
                    .toList());
        }

        /** Yields the keys of which every member says yes; null when one of them gave no answer. */
        private Future<Set<String>> askAll(ReservedPurgeRequest request, PacedWalk.Part part) {
            Set<String> agreed = new LinkedHashSet<>(request.keys());
            List<Future<Boolean>> answered = new ArrayList<>();
            for (String node : by.nodes()) {
                answered.add(host.ask(node, request).otherwiseEmpty().map(answers -> {
                    if (answers == null) {
                        part.failed(node);
                        return false;
                    }
                    for (int i = 0; i < answers.size(); i++) {
                        if (!answers.get(i)) {
                            agreed.remove(request.keys().get(i));
                        }
                    }
                    return true;
                }));
            }
            return Future.all(answered).map(all -> answered.stream().allMatch(Future::result) ? agreed : null);
        }

        @Override
        public void giveUp(Set<String> nodes) {
            someAreSilent = true;
        }

        @Override
        public boolean isDone() {
            return someAreSilent
                    || ring.get() != by
                    || !host.mayPurge()
                    || !by.nodes().stream().allMatch(ports.replicas()::admits);
        }

        @Override
        public void ended(boolean whole) {
            start();
        }
    }
}

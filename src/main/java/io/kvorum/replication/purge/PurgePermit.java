package io.kvorum.replication.purge;

import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.members.KeyHolders;
import io.kvorum.replication.walk.PacedWalk;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides which keys one scan may try to purge. It skips the keys that an unresponsive member may hold.
 *
 * <p>It permits no purge at all while a member may be running on old files. The attempt would raise the purge horizons
 * of the other members, which would then appear to have purged values that they have merely lost.
 */
final class PurgePermit {
    private final Supplier<Future<List<String>>> verifyMembers;
    private final Supplier<KeyHolders> holders;
    private final Set<String> down;
    private final Set<String> skipped;
    private final Set<String> awaited = new TreeSet<>();
    private boolean isGranted;
    private boolean isRefused;

    /**
     * Creates a permit that is not granted yet.
     *
     * @param verifyMembers yields the members that keep all purges from starting
     * @param down the members that are down when the scan begins
     */
    PurgePermit(Supplier<Future<List<String>>> verifyMembers, Supplier<KeyHolders> holders, Set<String> down) {
        this.verifyMembers = verifyMembers;
        this.holders = holders;
        this.down = down;
        this.skipped = new TreeSet<>(down);
    }

    /** Those of the members that the failure detector considers down. */
    static Set<String> down(Collection<String> members, ReplicationPorts ports) {
        return members.stream().filter(node -> !ports.replicas().isUp(node)).collect(Collectors.toUnmodifiableSet());
    }

    /** A filter for any thread, which spares frequent scans from reading the records that are held back. */
    Predicate<String> notHeldBack() {
        KeyHolders atStart = holders.get();
        return atStart.canDoWithout(down) ? key -> !atStart.isHeldBy(key, down) : key -> false;
    }

    /**
     * Purges those of the records that are not held back, if the members have been verified. Otherwise reports the
     * unverified members to the scan as failed.
     */
    Future<?> whenGranted(
            List<Replicas.DigestedRecord> records,
            PacedWalk.Part part,
            BiFunction<List<Replicas.DigestedRecord>, KeyHolders, Future<?>> purge) {
        if (isGranted) {
            return purgeFree(records, purge);
        }
        return verifyMembers.get().compose(unverified -> {
            unverified.forEach(part::failed);
            isGranted = unverified.isEmpty();
            return isGranted ? purgeFree(records, purge).mapEmpty() : Future.succeededFuture();
        });
    }

    private Future<?> purgeFree(
            List<Replicas.DigestedRecord> records,
            BiFunction<List<Replicas.DigestedRecord>, KeyHolders, Future<?>> purge) {
        KeyHolders now = holders.get();
        List<Replicas.DigestedRecord> free = records.stream()
                .filter(held -> !now.isHeldBy(held.record().key(), skipped))
                .toList();
        if (free.size() < records.size()) {
            awaited.addAll(skipped);
        }
        return free.isEmpty() ? Future.succeededFuture() : purge.apply(free, now);
    }

    /** Skips the keys of these members for the rest of the scan. */
    void giveUp(Set<String> failed) {
        skipped.addAll(failed);
        awaited.addAll(failed);
        isRefused = !isGranted || !holders.get().canDoWithout(skipped);
    }

    /** Whether the scan can purge nothing more. */
    boolean isRefused() {
        return isRefused;
    }

    /** The members for which the scan has left keys in place. */
    Set<String> awaited() {
        return awaited;
    }
}

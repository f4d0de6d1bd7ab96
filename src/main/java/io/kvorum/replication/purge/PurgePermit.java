package io.kvorum.replication.purge;

import io.kvorum.replication.walk.PacedWalk;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;

/**
 * A gate that keeps one scan from requesting a purge while a member may be running on old files. Such a purge would
 * fail anyway. But the attempt would raise the purge horizons of the other members, which would then appear to have
 * purged values that they have merely lost.
 */
final class PurgePermit {
    private final Supplier<Future<List<String>>> verifyMembers;
    private boolean isGranted;

    /**
     * Creates a permit that is not granted yet.
     *
     * @param verifyMembers yields the members that may be running on old files
     */
    PurgePermit(Supplier<Future<List<String>>> verifyMembers) {
        this.verifyMembers = verifyMembers;
    }

    /**
     * Runs the purge if all members have been verified. Otherwise reports the unverified members to the scan as failed.
     */
    Future<?> whenGranted(PacedWalk.Part part, Supplier<Future<?>> purge) {
        if (isGranted) {
            return purge.get();
        }
        return verifyMembers.get().compose(unverified -> {
            unverified.forEach(part::failed);
            isGranted = unverified.isEmpty();
            return isGranted ? purge.get().mapEmpty() : Future.succeededFuture();
        });
    }
}

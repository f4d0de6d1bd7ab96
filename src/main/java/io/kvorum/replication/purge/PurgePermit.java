package io.kvorum.replication.purge;

import io.kvorum.replication.walk.PacedWalk;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps one walk from asking for a purge while a member may be on old files. That purge would fail anyway. But the attempt raises the
 * horizons of the other members, which then look as if they had purged what they have merely lost.
 */
final class PurgePermit {
    private final Supplier<Future<List<String>>> verifyMembers;
    private boolean isGranted;

    /** @param verifyMembers see {@code PurgeStatuses.verifyAndInheritAge} */
    PurgePermit(Supplier<Future<List<String>>> verifyMembers) {
        this.verifyMembers = verifyMembers;
    }

    /** Runs the purge once all members have been verified. Until then, tells the walk which have not. */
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

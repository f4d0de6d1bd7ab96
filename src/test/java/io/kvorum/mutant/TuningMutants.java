package io.kvorum.mutant;

import io.kvorum.check.Violation.Promise;
import java.util.List;

/** What runs only under load, on many processors or in a small memory. */
final class TuningMutants {
    static final List<Mutant> ALL = List.of(
            Mutant.of("deferred-copy-counts-as-stored", "A deferred copy counts as stored, and is never sent.")
                    .in(
                            "replication/WriteCoordination.java",
                            "guarded(() -> store(node, callDeadlineNanos))",
                            "guarded(() -> onAck(node))")
                    .caughtByTunedSeed(9, Promise.REPLICAS_AGREE),
            Mutant.of(
                            "front-loop-does-not-wait-for-news",
                            "A front loop counts an answer before the home loop has learnt from it.")
                    .in("peer/FrontLinks.java", "hasNewClusterState(reply) || peers.isLearning()", "false")
                    .caughtByTunedSeed(16, Promise.COORDINATORS_LEARN),
            Mutant.of("full-memory-takes-new-keys", "A node whose memory is full takes keys that it does not hold yet.")
                    .in(
                            "storage/engine/RecordLimits.java",
                            "heldOrNull != null && mayReplace(",
                            "heldOrNull == null || mayReplace(")
                    .caughtByTunedSeed(32, Promise.BOUNDED),
            Mutant.of("hint-memory-for-each-peer", "Each peer that is down gets the whole memory limit for hints.")
                    .in(
                            "replication/repair/HintedHandoff.java",
                            "excess += target.queue.bytes();",
                            "excess = Math.max(excess, target.queue.bytes() - settings.backlogBytes());")
                    .caughtByTunedSeed(48, Promise.BOUNDED),
            Mutant.of(
                            "overwrite-off-the-heap-lost",
                            "A record off the heap stays when one of the same size replaces it.")
                    .in("storage/table/Slabs.java", "offHeap.overwrite(slab(location), place(location), record);", "")
                    .caughtByTunedSeed(2, Promise.READS_SEE_ACKNOWLEDGED_WRITES));

    private TuningMutants() {}
}

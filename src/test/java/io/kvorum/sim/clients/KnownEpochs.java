package io.kvorum.sim.clients;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.request.QuorumResult;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimProcess;
import java.util.HashMap;
import java.util.Map;

/**
 * A snapshot of each member's topology epoch at the start of a request. It checks that a coordinator with a stale topology catches up
 * before it counts a replica with a newer one towards its quorum.
 */
final class KnownEpochs {
    private final SimCluster cluster;
    /** The epochs are keyed by process, because a node may lose its topology when it restarts. */
    private final Map<SimProcess, Long> epochs = new HashMap<>();

    /** The cluster's count of forwarded requests at the time of the snapshot. */
    private final long forwards;

    KnownEpochs(SimCluster cluster) {
        this.cluster = cluster;
        this.forwards = cluster.coverage().times("forwarded");
        for (SimNode node : cluster.nodes()) {
            SimProcess process = node.process();
            if (process != null
                    && process.topology() != null
                    && process.topology().isMember(node.id())) {
                epochs.put(process, process.topology().epoch());
            }
        }
    }

    /** Checks a successful response, unless the request may have been forwarded to another coordinator. */
    void requireCoordinatorCaughtUp(SimNode coordinator, QuorumResult quorumResult) {
        if (!epochs.containsKey(coordinator.process()) || cluster.coverage().times("forwarded") > forwards) {
            return;
        }
        long own = coordinator.process().topology().epoch();
        for (String replica : quorumResult.nodes()) {
            long theirs = epochs.getOrDefault(cluster.node(replica).process(), own);
            if (theirs > own) {
                cluster.reportViolation(new Violation(
                        Promise.COORDINATORS_LEARN,
                        coordinator.id() + " at epoch " + own + " counted " + replica + " at epoch " + theirs));
            }
        }
    }
}

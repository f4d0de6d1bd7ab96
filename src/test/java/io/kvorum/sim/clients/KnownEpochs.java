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
 * The epochs of all nodes when a request begins. A coordinator with an old member list is excused from strict quorums, but only as long
 * as no replica that it counts has a newer one.
 */
final class KnownEpochs {
    private final SimCluster cluster;
    /** By process, because a node that has started again may have lost its list. */
    private final Map<SimProcess, Long> epochs = new HashMap<>();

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

    /** Judges the answer of a node to that request, unless another node may have coordinated it. */
    void requireLearnt(SimNode coordinator, QuorumResult quorumResult) {
        if (!epochs.containsKey(coordinator.process()) || cluster.coverage().times("forwarded") > forwards) {
            return;
        }
        long own = coordinator.process().topology().epoch();
        for (String replica : quorumResult.nodes()) {
            long theirs = epochs.getOrDefault(cluster.node(replica).process(), own);
            if (theirs > own) {
                cluster.broken(new Violation(
                        Promise.COORDINATORS_LEARN,
                        coordinator.id() + " at epoch " + own + " counted " + replica + " at epoch " + theirs));
            }
        }
    }
}

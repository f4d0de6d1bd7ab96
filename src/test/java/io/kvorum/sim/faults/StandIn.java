package io.kvorum.sim.faults;

import io.kvorum.check.Violation;
import io.kvorum.cluster.Exclusions;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import java.util.List;

/**
 * The check for an {@link Absence} in which a node joins, and a second member goes away just before the first returns. If the
 * members have compared their records since the join, the first must serve again without the second.
 */
public record StandIn(String absent, long backMillis) {
    /** The second member goes away at most this long before the return. */
    static final int LEAD_MILLIS = 3_000;

    private static final long CHECK_MILLIS = 25_000;

    void start(SimCluster cluster, FaultInjector injector) {
        injector.schedule(backMillis - LEAD_MILLIS, () -> {
            List<SimNode> others = cluster.nodes().stream()
                    .filter(node -> !node.id().equals(absent))
                    .toList();
            if (others.stream().allMatch(node -> node.isUp() && hasCompared(node))) {
                injector.schedule(LEAD_MILLIS + CHECK_MILLIS, () -> requirePassed(cluster));
            }
        });
    }

    private boolean hasCompared(SimNode node) {
        Exclusions.Entry entry = node.exclusions().of(absent);
        return entry.compared() > entry.forgotten();
    }

    private void requirePassed(SimCluster cluster) {
        SimNode node = cluster.node(absent);
        cluster.coverage().count("return beside a second absence after a join");
        if (!node.isUp() || node.exclusions().of(absent).passed() == 0) {
            cluster.reportViolation(
                    new Violation(Violation.Promise.SERVES_AGAIN, absent + " waits for the second absent member"));
        }
    }
}

package io.kvorum.replication.list;

import io.kvorum.failure.KvorumException;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.HedgeDelay;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.RequestChecks;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListRequest;
import io.kvorum.request.RequestFields;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** Starts a node's lists, and holds what they share. */
public final class ListPath {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final RequestChecks checks;
    private final ListCoordination.Shared shared;
    private final ListCoordination.Cluster cluster;

    /** @param coordinator reads the keys on which the members' pages disagree */
    public ListPath(
            ReplicationSettings settings, ReplicationPorts ports, Supplier<Layout> layout, Coordinator coordinator) {
        HedgeDelay hedgeDelay = new HedgeDelay(settings.peerTimeoutMillis());
        this.settings = settings;
        this.ports = ports;
        this.checks = new RequestChecks(ports, layout);
        this.shared = new ListCoordination.Shared(hedgeDelay, new PageTurns(settings, ports));
        this.cluster = new ListCoordination.Cluster(
                layout, asOf -> coordinator.contactOrder(asOf.nodes(), hedgeDelay), coordinator::readFromReplicas);
    }

    /** Lists keys, each from R of its replicas; fails with {@link KvorumException} if too few members responded before the deadline. */
    public Future<ListAnswer> list(ListRequest request) {
        return Coordinator.guarded(() -> {
            checks.requireTimeLeft(request.deadlineNanos());
            cluster.layout().get().requirePossible(request.options().get(RequestFields.R));
            return new ListCoordination(request, settings, ports, cluster, shared).start();
        });
    }
}

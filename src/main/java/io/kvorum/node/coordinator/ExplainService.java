package io.kvorum.node.coordinator;

import io.kvorum.bus.CoordinatorMessages.Explain;
import io.kvorum.bus.CoordinatorMessages.GetHints;
import io.kvorum.bus.HandlerTable;
import io.kvorum.peer.PeerReplicas;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.explain.Explainer;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.repair.HintedHandoff;
import io.kvorum.version.HybridTimestamp;
import io.vertx.core.Future;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Handles clients' requests to explain a key, and other members' requests for this node's hints. Used on the
 * coordinator's loop.
 */
final class ExplainService {
    private final String self;
    private final Membership membership;
    private final PeerReplicas peers;
    private final HintedHandoff hintedHandoff;
    private final Explainer explainer;

    ExplainService(
            ReplicationSettings settings,
            ReplicationPorts ports,
            Membership membership,
            PeerReplicas peers,
            HintedHandoff hintedHandoff,
            LargeReads largeReads) {
        this.self = settings.self();
        this.membership = membership;
        this.peers = peers;
        this.hintedHandoff = hintedHandoff;
        this.explainer = new Explainer(settings, ports, this::hints, largeReads);
    }

    void addTo(HandlerTable handlers) {
        handlers.on(Explain.class, explain -> explainer.explain(explain.key(), membership.layout()));
        handlers.on(GetHints.class, get -> hints(self, get.key()));
    }

    private Future<Map<String, HybridTimestamp>> hints(String node, String key) {
        if (node.equals(self)) {
            return Future.succeededFuture(hintedHandoff.hintsOf(key));
        }
        return Stream.concat(membership.topology().members().stream(), membership.topology().joining().stream())
                .filter(member -> member.id().equals(node))
                .findFirst()
                .map(member -> peers.hints(member, key))
                .orElseGet(() -> Future.succeededFuture(Map.of()));
    }
}

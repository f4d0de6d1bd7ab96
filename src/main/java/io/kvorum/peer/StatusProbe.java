package io.kvorum.peer;

import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.ProbeResult;
import io.kvorum.cluster.Sickness;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.status.HealingStatus;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.PeerCall;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.version.Build;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Asks other nodes for their member lists and statuses, on behalf of a node that may be unable to start. Like a
 * {@link SeedProbe}, it carries no incarnation, and so changes no state on the receiver.
 */
public final class StatusProbe {
    private static final int OK = 200;

    private static final NodeStatus DAMAGED_AT_START = NodeStatus.builder(NodeStatus.STARTING, 0)
            .healing(new HealingStatus(true, null, 0, List.of()))
            .build();

    private final Wire wire;
    private final PeerSettings settings;
    private final String levels;

    public StatusProbe(Wire wire, PeerSettings settings, Build build) {
        this.wire = wire;
        this.settings = settings;
        this.levels = new SpokenLevels(build.highest(), build.highest(), 1, 1).toString();
    }

    /** Returns the responses of those nodes at the addresses that belong to a cluster of this name. Never fails. */
    public Future<List<ProbeResult>> look(List<String> addresses) {
        SeedProbe probe = new SeedProbe(wire, settings, levels);
        List<Future<ProbeResult>> looks = addresses.stream().map(probe::look).toList();
        return Future.all(looks).map(all -> looks.stream()
                .map(Future::result)
                .filter(seen -> seen.state() == ProbeResult.State.MEMBER)
                .toList());
    }

    /** Returns the statuses of those nodes that serve in the list's cluster, or that damage keeps from starting, by node id. Never fails. */
    public Future<Map<String, NodeStatus>> statuses(List<Member> nodes, Topology list) {
        Map<String, NodeStatus> statuses = new TreeMap<>();
        List<Future<?>> calls = new ArrayList<>();
        for (Member node : nodes) {
            calls.add(ask(node).map(reply -> statusIn(reply, list).map(status -> statuses.put(node.id(), status))));
        }
        return Future.join(calls).transform(ended -> Future.succeededFuture(statuses));
    }

    private Future<Wire.Reply> ask(Member node) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(InternalHeaders.CLUSTER, settings.cluster());
        headers.put(InternalHeaders.NODE, settings.self());
        headers.put(InternalHeaders.RECEIVER, node.id());
        headers.put(InternalHeaders.LEVEL, levels);
        PeerCall.Route route = PeerCalls.STATUS.route();
        return wire.call(new Wire.Call(
                        route.method(),
                        node.address(),
                        route.path(),
                        headers,
                        null,
                        null,
                        settings.peerTimeoutMillis()))
                .compose(reply -> PeerHttp.requireFrom(node.id(), reply));
    }

    private static Optional<NodeStatus> statusIn(Wire.Reply reply, Topology list) {
        if (serves(reply, list)) {
            return Optional.of(PeerHttp.decodeResponse(PeerCalls.STATUS, null, reply));
        }
        boolean isDamaged =
                reply.status() != OK && PeerHttp.problem(reply).facts().containsKey(HealingStatus.HEALING_FACT);
        return isDamaged ? Optional.of(DAMAGED_AT_START) : Optional.empty();
    }

    /** A node that is starting or stopping says so only in the header for sicknesses. */
    private static boolean serves(Wire.Reply reply, Topology list) {
        String sickness = reply.header(Sickness.HEADER);
        return reply.status() == OK
                && (sickness == null || Sickness.named(sickness) != null)
                && ClusterId.of(list).equals(Optional.ofNullable(reply.header(ClusterId.HEADER)));
    }
}

package io.kvorum.http.guard;

import io.kvorum.access.Caller;
import io.kvorum.access.Handovers;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.auth.Need;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.version.WholeNumber;
import io.vertx.core.http.HttpServerRequest;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The authorization of callers that have proved to be nodes with this cluster's credentials. It admits members, and
 * makes limited exceptions for nodes that are joining or have left.
 */
final class MemberAuthorization {
    private final String self;
    private final Supplier<Topology> topology;
    private final Handovers handovers;

    /** @param topology the current topology; null until the node knows it */
    MemberAuthorization(String self, Supplier<Topology> topology, Handovers handovers) {
        this.self = self;
        this.topology = topology;
        this.handovers = handovers;
    }

    /** Throws {@link KvorumException} FORBIDDEN unless the node may make this request. */
    void require(Caller node, Need need, HttpServerRequest request) {
        String id = node.name();
        Topology known = topology.get();
        // A node that knows no members yet reveals nothing but that fact, so it can admit any node.
        if (known == null || known.isNode(id) || id.equals(self)) {
            return;
        }
        if (known.lastKnown(id).isPresent()) {
            if (need == Need.ADMIN_OR_NEWCOMER || !handovers.goesOn(id)) {
                throw new KvorumException(
                        FailureCode.FORBIDDEN,
                        "Node " + id + " was removed from the cluster. Stop " + id + ", or add it back with"
                                + " \"kvorum cluster join " + id + " HOST:PORT\"",
                        Map.of("right", need.right()));
            }
        } else if (!takesStranger(known, need, request)) {
            throw new KvorumException(
                    FailureCode.FORBIDDEN,
                    "Node " + id + " is not in " + self + "'s member list",
                    Map.of("right", need.right()));
        }
    }

    /** Whether a node of the member list has addressed the request to this node. No other node may relay. */
    boolean mayRelay(String id, HttpServerRequest request) {
        Topology known = topology.get();
        return known != null && known.isNode(id) && self.equals(request.getHeader(InternalHeaders.RECEIVER));
    }

    private boolean takesStranger(Topology known, Need need, HttpServerRequest request) {
        String epoch = request.getHeader(InternalHeaders.EPOCH);
        boolean hasNews = epoch != null && WholeNumber.parse(epoch) > known.epoch();
        // A node that has left is not told which nodes have joined since, but they may need its data.
        return need == Need.ADMIN_OR_NEWCOMER
                || need == Need.MEMBER_OR_NEWCOMER
                || known.equals(Topology.NONE)
                || (hasNews && (need == Need.MEMBER_OR_NEWS || !known.isMember(self)));
    }
}

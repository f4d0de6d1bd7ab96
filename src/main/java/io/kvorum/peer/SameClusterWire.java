package io.kvorum.peer;

import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.PeerIdentity;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.protocol.InternalHeaders;
import io.vertx.core.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A {@link Wire} that passes on no response of another cluster, so that nothing is learned from it. To its caller, a
 * member whose address leads to another cluster is simply down. See {@link ClusterCheck}.
 */
public final class SameClusterWire implements Wire {
    private final Wire wire;
    private final Supplier<Topology> topology;
    private final Supplier<Incarnations> incarnations;
    private final Function<PeerIdentity, Future<Void>> check;

    /** @param check runs {@link ClusterCheck#requireSameCluster}, and completes on this wire's loop */
    public SameClusterWire(
            Wire wire,
            Supplier<Topology> topology,
            Supplier<Incarnations> incarnations,
            Function<PeerIdentity, Future<Void>> check) {
        this.wire = wire;
        this.topology = topology;
        this.incarnations = incarnations;
        this.check = check;
    }

    @Override
    public Future<Reply> call(Call call) {
        return wire.call(call).compose(reply -> checked(call, reply));
    }

    /** A seed's objection to this node's settings would fail the start, which another cluster must not be able to do. */
    private boolean isFromForeignSeed(Call call, Reply reply) {
        String theirs = reply.header(ClusterId.HEADER);
        return !call.headers().containsKey(InternalHeaders.RECEIVER)
                && theirs != null
                && !ClusterId.of(topology.get()).orElse(theirs).equals(theirs);
    }

    private Future<Reply> checked(Call call, Reply reply) {
        boolean isSuccess = reply.status() / 100 == 2;
        // A node that states an id has checked this node before it served the call.
        if ((isSuccess && reply.header(ClusterId.HEADER) != null) || !PeerHttp.isFromNode(reply)) {
            return Future.succeededFuture(reply);
        }
        if (reply.status() == FailureCode.FOREIGN_CLUSTER.status()) {
            KvorumException problem = PeerHttp.problem(reply);
            return problem.facts().containsKey(ClusterId.ATTRIBUTE) || isFromForeignSeed(call, reply)
                    ? Future.failedFuture(new ForeignClusterException(problem.getMessage()))
                    : Future.succeededFuture(reply);
        }
        PeerIdentity peer = InternalHeaders.identity(reply::header, call.address());
        if (!peer.needsCheck(topology.get(), incarnations.get())) {
            return Future.succeededFuture(reply);
        }
        if (isSuccess) {
            return check.apply(peer)
                    .map(reply)
                    .recover(refusal -> Future.failedFuture(new UnusableReplyException(refusal.getMessage())));
        }
        KvorumException problem = PeerHttp.problem(reply);
        if (problem.code() != FailureCode.WRONG_NODE) {
            // Without an incarnation, the response leads only to another call by id, which its receiver checks.
            return peer.incarnation() == null ? Future.succeededFuture(reply) : Future.failedFuture(problem);
        }
        // Members that have swapped their addresses find each other by these responses, also those that state no id.
        return peer.clusterId() == null
                ? check.apply(peer).map(reply).recover(refusal -> Future.failedFuture(problem))
                : Future.failedFuture(problem);
    }
}

package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.PeerSuspicion;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.PreferenceList;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.Map;

/**
 * Chooses the home of a key, which is the replica at which its rounds queue, and forwards those writes there for which this node
 * cannot {@linkplain BorrowedTurns borrow the turn}. Used on the coordinator's loop.
 *
 * <p>Writes pass over a suspected replica, unless an earlier write of their key waits there. That replica may only pause, in the middle of
 * a round. A round of another node would cross it and make its outcome unknown. So those writes wait here, where they are still not
 * applied, until the replica answers or is down.
 */
final class Homes {
    private final String self;
    private final ReplicationPorts ports;
    /** How many forwarded writes have no answer yet. */
    private final Map<KeyAtNode, Integer> unanswered = new HashMap<>();

    private record KeyAtNode(String key, String node) {}

    Homes(String self, ReplicationPorts ports) {
        this.self = self;
        this.ports = ports;
    }

    /** The first replica that is up; this node when none is. */
    private String firstUp(PreferenceList replicas) {
        for (String node : replicas.nodes()) {
            if (ports.replicas().isUp(node)) {
                return node;
            }
        }
        return self;
    }

    /** The first replica that is up and not suspected; the first that is up when all are suspected. */
    Future<String> ofWrite(WriteRequest request, PreferenceList replicas) {
        for (String node : replicas.nodes()) {
            if (!ports.replicas().isUp(node)) {
                continue;
            }
            if (!ports.replicas().suspects(node)) {
                return Future.succeededFuture(node);
            }
            if (unanswered.containsKey(new KeyAtNode(request.key(), node))) {
                return later(request, replicas, node);
            }
        }
        return Future.succeededFuture(firstUp(replicas));
    }

    private Future<String> later(WriteRequest request, PreferenceList replicas, String suspected) {
        if (ports.millisUntil(request.deadlineNanos()) < Coordinator.MIN_MILLIS) {
            return Future.failedFuture(new KvorumException(
                    FailureCode.VOTERS_UNAVAILABLE,
                    "An earlier write to this key is still waiting for a response from " + suspected
                            + "; try again later"));
        }
        Promise<Void> due = Promise.promise();
        ports.scheduler().after(PeerSuspicion.RECHECK_MILLIS, due::complete);
        return due.future().compose(now -> ofWrite(request, replicas));
    }

    Future<WriteAnswer> forward(String home, WriteRequest request) {
        ports.listener().forwarded(home);
        Future<WriteAnswer> answer = ports.replicas().forward(home, request);
        KeyAtNode waiting = new KeyAtNode(request.key(), home);
        unanswered.merge(waiting, 1, Integer::sum);
        return answer.andThen(
                ended -> unanswered.computeIfPresent(waiting, (same, count) -> count == 1 ? null : count - 1));
    }
}

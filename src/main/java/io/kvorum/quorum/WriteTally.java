package io.kvorum.quorum;

import java.util.List;

/**
 * The tally of one write: it counts the acks of the key's replicas, each at most once.
 *
 * <p>An ack is never revoked. An ack that arrives after a failure still counts, because the replica does have the
 * write. Only such a late ack can turn an IMPOSSIBLE verdict into PENDING or REACHED. Not thread-safe.
 */
public final class WriteTally {
    private final ReplicaResponses responses;

    /**
     * @param replicas distinct node ids in preference order
     * @param required the acks needed, at least 1. If there are fewer replicas, the verdict is IMPOSSIBLE from the
     *     start
     */
    public WriteTally(List<String> replicas, int required) {
        this(new Quorum(replicas, required));
    }

    public WriteTally(Quorum quorum) {
        responses = new ReplicaResponses(quorum);
    }

    /** Counts a replica that has the write on its disk. */
    public void acked(String node) {
        responses.recordSuccess(node);
    }

    /** Counts a replica that refused, failed, or will not respond in time. */
    public void failed(String node) {
        responses.recordFailure(node);
    }

    public Verdict verdict() {
        return responses.verdict();
    }

    /** All replicas, in preference order. */
    public List<String> replicas() {
        return responses.replicas();
    }

    /** The number of acks needed. */
    public int required() {
        return responses.required();
    }

    /** The replicas that have the write, in preference order. */
    public List<String> ackedBy() {
        return responses.nodesIn(ReplicaResponses.State.SUCCEEDED);
    }

    /** The replicas that failed and have not acked since, in preference order. */
    public List<String> failedNodes() {
        return responses.nodesIn(ReplicaResponses.State.FAILED);
    }

    /** The replicas that have neither acked nor failed, in preference order. */
    public List<String> pending() {
        return responses.nodesIn(ReplicaResponses.State.PENDING);
    }
}

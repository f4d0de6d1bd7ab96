package io.kvorum.replication;

import io.kvorum.failure.KvorumException;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.PreferenceList;
import io.kvorum.version.Sibling;
import io.vertx.core.Future;
import java.util.List;

/** Coordinates the requests that a quorum alone cannot decide: conditional writes, linearizable reads, and all requests to reserved keys. */
public interface PaxosCoordinator {
    /** The fact in the failure of an add that {@link #writeTogether} has left to another node's rounds. */
    String PREEMPTED = "preempted";

    /** Throws a {@link KvorumException} with NEEDS_LWW if the cluster keeps siblings, which Paxos cannot order. */
    void requirePossible();

    /** Writes if the request's conditions hold, on a majority and at least W replicas. */
    Future<WriteAnswer> write(WriteRequest request, PreferenceList replicas);

    /** Starts adds to one key in a single round of this loop, in their order. Starts none if the round belongs elsewhere. */
    default List<Future<WriteAnswer>> writeTogether(List<WriteRequest> adds, PreferenceList replicas) {
        return List.of();
    }

    /** Completes a plain write that too few replicas took because the key is reserved. Some replicas may hold the write, so every failure is an unknown outcome. */
    Future<WriteAnswer> finish(WriteRequest request, Sibling sent);

    /** Reads linearizably, together with the other reads of the key that wait here. */
    Future<ReadAnswer> read(String key, long deadlineNanos);

    /** Like {@link #read}, for a plain read that has found the key reserved. It also repairs stale replicas. */
    Future<ReadAnswer> readReserved(String key, long deadlineNanos);

    /** Whether a plain read that is under way has found the key reserved. The next read need not ask R replicas to learn that. */
    boolean isBeingReadAsReserved(String key);
}

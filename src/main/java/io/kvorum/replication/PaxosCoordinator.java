package io.kvorum.replication;

import io.kvorum.failure.KvorumException;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.PreferenceList;
import io.kvorum.version.Sibling;
import io.vertx.core.Future;

/** Takes the requests that a quorum alone cannot decide: conditional writes, linearizable reads, and all of reserved keys. */
public interface PaxosCoordinator {
    /** Throws a {@link KvorumException} with NEEDS_LWW when a key may have several values. */
    void requirePossible();

    /** Writes if the request's conditions hold, on a majority and at least W replicas. */
    Future<WriteAnswer> write(WriteRequest request, PreferenceList replicas);

    /** Completes a plain write that too few replicas took because the key is reserved. Some may hold it, whatever fails here. */
    Future<WriteAnswer> finish(WriteRequest request, Sibling sent);

    /** Reads linearizably, together with the other reads of the key that wait here. */
    Future<ReadAnswer> read(String key, long deadlineNanos);

    /** The same for a plain read that has met a promise. */
    Future<ReadAnswer> readReserved(String key, long deadlineNanos);

    /** Whether a plain read that is under way has found the key reserved. The next one need not ask R replicas to learn that. */
    boolean isBeingReadAsReserved(String key);
}

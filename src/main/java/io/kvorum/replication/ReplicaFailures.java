package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.failure.Outcome;

/** Classifies failed calls to a replica, to decide what to try next. */
public final class ReplicaFailures {
    private ReplicaFailures() {}

    /** Whether the same call may succeed later. It cannot if the replica refused the record itself. */
    public static boolean isTransient(Throwable failure) {
        return !(failure instanceof KvorumException known)
                || known.code().retryable()
                || known.code().outcome() == Outcome.UNKNOWN;
    }

    /**
     * Whether to keep a hint for the replica. Clock skew qualifies, because a clock that is behind will advance or be
     * corrected.
     */
    public static boolean needsHint(Throwable failure) {
        return isTransient(failure) || is(failure, FailureCode.CLOCK_SKEW);
    }

    /**
     * Whether the replica is out of memory or disk space. It still accepts other records, and deletes among them may
     * free space.
     */
    public static boolean isFull(Throwable failure) {
        return is(failure, FailureCode.MEMORY_FULL) || is(failure, FailureCode.DISK_FULL);
    }

    /**
     * Whether the request may go to another replica without the risk of applying it twice. A missing quorum qualifies,
     * because one replica may be cut off while the others can still reach each other.
     */
    public static boolean allowsFailover(Throwable failure) {
        return failure instanceof KvorumException known
                && known.code().outcome() == Outcome.NOT_APPLIED
                && known.code().retryable()
                && known.code() != FailureCode.ID_TOO_OLD;
    }

    /** Whether the replica has a promise for the key, and accepts writes to it only from Paxos rounds. */
    public static boolean isReserved(Throwable failure) {
        return is(failure, FailureCode.KEY_RESERVED);
    }

    public static boolean is(Throwable failure, FailureCode code) {
        return failure instanceof KvorumException known && known.code() == code;
    }
}

package io.kvorum.client.failover;

import io.kvorum.client.KvClientException;
import io.kvorum.failure.FailureCode;

/**
 * The reason why a call needs another attempt. It determines what the attempt costs, and how long the client keeps
 * trying.
 */
public enum RetryReason {
    /** Nothing reached a node, so the next attempt adds no load. */
    UNSENT,
    /** A connection broke, or a proxy responded in place of a node. */
    BROKEN,
    /** A node is starting or stopping, or the voters are being elected. These states end by themselves. */
    STARTING,
    /** A prompt refusal that may or may not be transient, such as a missing quorum. */
    REFUSED,
    /** A node has no disk space or memory for the write. */
    FULL,
    /** A node sheds load. */
    OVERLOADED,
    /** An attempt is overdue, or took long to fail. */
    SLOW;

    public static RetryReason of(KvClientException failure, long tookMillis) {
        if (failure.status() == 0 || failure.codeText().isEmpty()) {
            return BROKEN;
        }
        return switch (failure.code().orElse(FailureCode.UNAVAILABLE)) {
            case NOT_READY, VOTERS_UNAVAILABLE -> STARTING;
            case DISK_FULL, MEMORY_FULL -> FULL;
            case OVERLOADED -> OVERLOADED;
            // A node that wakes from a pause refuses all requests that have waited for it.
            case DEADLINE_EXPIRED -> REFUSED;
            default -> tookMillis < EndpointStats.MIN_PATIENCE_MILLIS ? REFUSED : SLOW;
        };
    }

    /** Whether retries could make the problem worse. */
    public boolean isLoad() {
        return this == OVERLOADED || this == SLOW;
    }

    /** Whether the problem may be transient, so that the same endpoint is worth trying again. */
    public boolean mayPass() {
        return this == STARTING || this == REFUSED || isLoad();
    }
}

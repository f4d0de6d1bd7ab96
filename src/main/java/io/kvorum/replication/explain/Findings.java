package io.kvorum.replication.explain;

import io.kvorum.failure.FailureCode;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.version.HybridTimestamp;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What the nodes have told about one key. Each replica is in {@code held} or in {@code silent}.
 *
 * @param held by replica
 * @param silent the replicas that did not tell what they hold
 * @param hintsUnknown the members that did not tell which hints they keep
 */
public record Findings(
        Map<String, Excerpt> held, Map<String, Silence> silent, List<Hint> hints, Map<String, Silence> hintsUnknown) {

    /**
     * A record that one node keeps for a replica that missed it.
     *
     * @param timestamp of the record's last write
     */
    public record Hint(String keeper, String replica, HybridTimestamp timestamp) {}

    /** Why a node did not tell. */
    public enum Reason {
        /** It is down, too slow or too busy. */
        NO_ANSWER,
        /** It is starting, or still receives the key's range. */
        NOT_READY,
        /** Its build does not know the question. */
        OLDER_VERSION
    }

    /** Why a node did not tell, with a detail for people. */
    public record Silence(Reason reason, String detail) {
        static Silence of(Throwable failure) {
            if (ReplicaFailures.is(failure, FailureCode.NO_SUCH_ROUTE)) {
                return new Silence(Reason.OLDER_VERSION, "The node's version is too old to report hints");
            }
            return new Silence(
                    ReplicaFailures.is(failure, FailureCode.NOT_READY) ? Reason.NOT_READY : Reason.NO_ANSWER,
                    Objects.requireNonNullElse(failure.getMessage(), "The call failed"));
        }
    }
}

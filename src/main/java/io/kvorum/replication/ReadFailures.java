package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.ReadTally;
import java.util.List;
import java.util.Map;

/** Remembers why the replicas of one read failed, and builds the error for its client. */
final class ReadFailures {
    private final Quorum quorum;
    private final ReadTally tally;
    private final String self;

    /** The local replica's failure, if any. It is reported separately, because a peer's later failure would hide it. */
    private Throwable localFailure;

    /** The most recent failure of a peer, if any. */
    private Throwable peerFailure;

    ReadFailures(Quorum quorum, ReadTally tally, String self) {
        this.quorum = quorum;
        this.tally = tally;
        this.self = self;
    }

    void add(String node, Throwable failure) {
        if (node.equals(self)) {
            localFailure = failure;
        } else {
            peerFailure = failure;
        }
    }

    KvorumException quorumImpossible() {
        return unavailable("Too few replicas answered: " + shortfall(), peerFailure);
    }

    KvorumException timedOut() {
        return unavailable("Timed out waiting for replicas to answer: " + shortfall(), peerFailure);
    }

    KvorumException repairFailed(Quorum holders, Throwable cause) {
        return unavailable(
                "The read failed because read repair could not update enough replicas (" + holders.required()
                        + " required)",
                cause);
    }

    private String shortfall() {
        List<String> responders = tally.responders();
        if (quorum.isJoint()) {
            return quorum.shortfall(responders);
        }
        return "needed " + quorum.required() + ", got " + responders.size()
                + (responders.isEmpty() ? "" : " (" + String.join(", ", responders) + ")");
    }

    private KvorumException unavailable(String reason, Throwable lastOrNull) {
        int answered = tally.responders().size();
        return new KvorumException(
                FailureCode.READ_QUORUM_UNAVAILABLE,
                reason
                        + (localFailure == null ? "" : ". " + localFailure.getMessage())
                        + (lastOrNull == null ? "" : ". Last error: " + lastOrNull.getMessage()),
                Map.of("required", quorum.required(), "answered", answered));
    }
}

package io.kvorum.sim.clients;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.version.Dot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a client's retry never overwrites a later, acknowledged write of the same client. {@link SimRetries} reports every successful
 * attempt to it, including those whose response was dropped.
 */
final class RetryOrderChecker {
    private final SimCluster cluster;
    /** The retries that a node applied, by key. */
    private final Map<String, List<Applied>> retries = new HashMap<>();
    /** The writes whose success the client saw, by key. */
    private final Map<String, List<Applied>> acknowledged = new HashMap<>();

    /**
     * An attempt that a node applied.
     *
     * @param call the sequence number of the client's write, shared by all its attempts
     * @param attempt the request as it was sent, with its write id
     */
    record Applied(int call, WriteRequest attempt, WriteAnswer response) {
        /** Whether the write can be ordered. An expiry change keeps the value's timestamp, and a write superseded at once has none. */
        private boolean hasOwnTimestamp() {
            return attempt.attempt() != null
                    && !attempt.changesExpiry()
                    && response.versioned().siblings().stream()
                            .noneMatch(shown -> shown.dot().equals(Dot.NONE));
        }

        private boolean undoes(Applied later) {
            // Paxos may miss a plain write that reached no majority, and a client takes a new id when clocks jump back.
            boolean mayBeMissed = response.versioned().isReserved()
                    && !later.response.versioned().isReserved();
            return call < later.call
                    && !(attempt.needsPaxos() && later.attempt.needsPaxos())
                    && response.timestamp().compareTo(later.response.timestamp()) > 0
                    && !mayBeMissed
                    && client().equals(later.client());
        }

        private String client() {
            return attempt.attempt().id().client();
        }
    }

    RetryOrderChecker(SimCluster cluster) {
        this.cluster = cluster;
    }

    void recordApplied(Applied write) {
        if (write.hasOwnTimestamp() && !write.attempt.attempt().first()) {
            ofKey(retries, write).add(write);
            ofKey(acknowledged, write).forEach(later -> requireNotUndone(write, later));
        }
    }

    void recordAcknowledged(Applied write) {
        if (write.hasOwnTimestamp()) {
            ofKey(acknowledged, write).add(write);
            ofKey(retries, write).forEach(retry -> requireNotUndone(retry, write));
        }
    }

    private static List<Applied> ofKey(Map<String, List<Applied>> writes, Applied write) {
        return writes.computeIfAbsent(write.attempt.key(), first -> new ArrayList<>());
    }

    private void requireNotUndone(Applied retry, Applied later) {
        if (retry.undoes(later) && !cluster.lostVotes().mayHaveLostWrites()) {
            cluster.reportViolation(new Violation(Promise.NO_LATER_WRITE_UNDONE, retry + " wins over " + later));
        }
    }
}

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
 * Checks that no repeat of one client wins over a write that the client began later and had acknowledged. It sees what every attempt did,
 * also one whose response the client never got.
 */
final class RepeatCheck {
    private final SimCluster cluster;
    private final Map<String, List<Applied>> repeats = new HashMap<>();
    private final Map<String, List<Applied>> acknowledged = new HashMap<>();

    /**
     * @param call counts the client's calls
     * @param attempt with its id
     */
    record Applied(int call, WriteRequest attempt, WriteAnswer answer) {
        /** A change of the expiry keeps the value's timestamp, and a write that was replaced at once leaves none. */
        private boolean hasOwnTimestamp() {
            return attempt.attempt() != null
                    && !attempt.changesExpiry()
                    && answer.versioned().siblings().stream()
                            .noneMatch(shown -> shown.dot().equals(Dot.NONE));
        }

        private boolean undoes(Applied later) {
            // Rounds may miss a plain write that reached no majority, and a client is renamed when clocks are set back.
            boolean mayBeMissed =
                    answer.versioned().isReserved() && !later.answer.versioned().isReserved();
            return call < later.call
                    && !(attempt.needsPaxos() && later.attempt.needsPaxos())
                    && answer.timestamp().compareTo(later.answer.timestamp()) > 0
                    && !mayBeMissed
                    && client().equals(later.client());
        }

        private String client() {
            return attempt.attempt().id().client();
        }
    }

    RepeatCheck(SimCluster cluster) {
        this.cluster = cluster;
    }

    void applied(Applied write) {
        if (write.hasOwnTimestamp() && !write.attempt.attempt().first()) {
            ofKey(repeats, write).add(write);
            ofKey(acknowledged, write).forEach(later -> requireKept(write, later));
        }
    }

    void acknowledged(Applied write) {
        if (write.hasOwnTimestamp()) {
            ofKey(acknowledged, write).add(write);
            ofKey(repeats, write).forEach(repeat -> requireKept(repeat, write));
        }
    }

    private static List<Applied> ofKey(Map<String, List<Applied>> writes, Applied write) {
        return writes.computeIfAbsent(write.attempt.key(), first -> new ArrayList<>());
    }

    private void requireKept(Applied repeat, Applied later) {
        if (repeat.undoes(later) && !cluster.lostVotes().mayHaveLostWrites()) {
            cluster.broken(new Violation(Promise.NO_LATER_WRITE_UNDONE, repeat + " wins over " + later));
        }
    }
}

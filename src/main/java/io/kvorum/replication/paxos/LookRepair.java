package io.kvorum.replication.paxos;

import io.kvorum.quorum.ReadTally;
import io.kvorum.quorum.Vote;
import io.kvorum.replication.ReadRepair;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import java.util.List;

/** The read repair of a plain read that has only looked at its replicas. It begins when all of them have answered or failed. */
final class LookRepair {
    private final ReplicationPorts ports;
    private final ReadRepair repair;
    private final ReadTally tally;
    private boolean ended;

    LookRepair(String key, List<String> replicas, ReplicationSettings settings, ReplicationPorts ports) {
        this.ports = ports;
        this.repair = new ReadRepair(settings, ports);
        this.tally = new ReadTally(key, replicas, 1, settings.policy());
    }

    /** To be told every vote on the look. A retry may ask other replicas than the first try did, which are ignored. */
    void heard(String node, Vote vote) {
        if (ended || !tally.replicas().contains(node)) {
            return;
        }
        if (vote.isYes()) {
            tally.answered(node, vote.held());
        } else {
            tally.failed(node);
        }
        ended = tally.pending().isEmpty();
        if (ended && tally.hasStale() && !isRoundUnderWay() && repair.isWorthwhile(tally.mergedRecord())) {
            tally.repairPlan().stale().forEach(stale -> repair.send(stale, tally.mergedRecord()));
        }
    }

    /** The replicas of a busy key differ most of the time, and its rounds bring them together anyway. */
    private boolean isRoundUnderWay() {
        return Math.abs(ports.clock().wallMillis() - tally.merged().latest().millis()) < BorrowedTurns.BUSY_MILLIS;
    }
}

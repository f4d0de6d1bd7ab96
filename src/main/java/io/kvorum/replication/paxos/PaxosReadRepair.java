package io.kvorum.replication.paxos;

import io.kvorum.paxos.Vote;
import io.kvorum.quorum.ReadTally;
import io.kvorum.replication.ReadRepair;
import io.kvorum.replication.ReplicationPorts;
import java.util.List;

/** The read repair for a plain read of a reserved key that needed no round. It begins when all replicas have responded or failed. */
final class PaxosReadRepair {
    private final ReplicationPorts ports;
    private final ReadRepair repair;
    private final ReadTally tally;
    private boolean ended;

    PaxosReadRepair(String key, List<String> replicas, long deadlineNanos, ProposerContext context) {
        this.ports = context.ports();
        this.repair = new ReadRepair(context.settings(), ports)
                .forRead(deadlineNanos, ports.clock().machineMillis());
        this.tally = new ReadTally(key, replicas, 1, context.settings().policy());
    }

    /** Takes a response to the read. A retry may ask other replicas than the first attempt did, and those are ignored. */
    void heard(String node, Vote vote) {
        if (ended || !tally.replicas().contains(node)) {
            return;
        }
        if (vote instanceof Vote.State state) {
            tally.responded(node, state.held().orElse(null));
        } else {
            tally.failed(node);
        }
        ended = tally.pending().isEmpty();
        if (ended && tally.hasStale() && !isRoundUnderWay() && repair.shouldRepair(tally.mergedRecord())) {
            tally.repairPlan().stale().forEach(stale -> repair.send(stale, tally.mergedRecord()));
        }
    }

    /** The replicas of a busy key differ most of the time, and its rounds bring them together anyway. */
    private boolean isRoundUnderWay() {
        return Math.abs(ports.clock().wallMillis() - tally.merged().latest().millis()) < BusyKeys.BUSY_MILLIS;
    }
}

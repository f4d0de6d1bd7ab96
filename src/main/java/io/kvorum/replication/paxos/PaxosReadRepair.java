package io.kvorum.replication.paxos;

import io.kvorum.paxos.Vote;
import io.kvorum.quorum.ReadTally;
import io.kvorum.replication.ReadRepair;
import io.kvorum.replication.ReplicationPorts;
import java.util.ArrayList;
import java.util.List;

/** The read repair for a plain read of a reserved key that needed no round. It begins when all replicas have responded or failed. */
final class PaxosReadRepair {
    private final ReplicationPorts ports;
    private final ReadRepair repair;
    private final ReadTally tally;
    private final List<String> responded = new ArrayList<>();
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
            responded.add(node);
            tally.responded(node, state.held().orElse(null));
        } else {
            tally.failed(node);
        }
        ended = tally.pending().isEmpty();
        if (ended && tally.hasStale() && !isRoundUnderWay() && repair.shouldRepair(tally.mergedRecord())) {
            targets().forEach(stale -> repair.send(stale, tally.mergedRecord()));
        }
    }

    /** A replica may report an open promise that its record lacks, and would then be the only one not to store it. */
    private List<String> targets() {
        boolean isOpen = tally.merged().promised().compareTo(tally.merged().maxTimestamp()) > 0;
        return isOpen ? responded : tally.repairPlan().stale();
    }

    /** The replicas of a busy key differ most of the time, and its rounds bring them together anyway. */
    private boolean isRoundUnderWay() {
        return Math.abs(ports.clock().wallMillis() - tally.merged().latest().millis()) < BusyKeys.BUSY_MILLIS;
    }
}

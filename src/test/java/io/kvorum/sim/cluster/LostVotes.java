package io.kvorum.sim.cluster;

import io.kvorum.cluster.VoterList;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the faults that can cost Paxos its majority. Checkers use it to decide whether a run may need {@code cluster confirm}, or may have
 * lost conditional writes.
 */
public final class LostVotes {
    private static final long POLL_INTERVAL_NANOS = 100_000_000L;

    private final SimCluster cluster;
    /** The nodes that have lost their disk since all nodes were last able to vote. */
    private final Set<String> lost = new TreeSet<>();

    /** The largest size that {@link #lost} has reached. */
    private int maxLost;
    /** Whether all nodes have been able to vote at some point, which completes the first voter list. */
    private boolean hadVoters;
    /** Whether a disk was lost, or a leave requested, before that point. */
    private boolean firstListAtRisk;

    LostVotes(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Polls for the rest of the run, and clears the losses whenever all nodes can vote. */
    public void poll() {
        if ((!hadVoters || !lost.isEmpty()) && allVote()) {
            hadVoters = true;
            lost.clear();
        }
        cluster.time().schedule(POLL_INTERVAL_NANOS, this::poll);
    }

    private boolean allVote() {
        return cluster.nodes().stream().filter(SimNode::wasStarted).allMatch(SimNode::canVote);
    }

    void recordDiskLoss(String node) {
        lost.add(node);
        maxLost = Math.max(maxLost, lost.size());
        firstListAtRisk |= !hadVoters;
    }

    /** Records that all members can vote again. Polling can miss that, because it includes departed nodes. */
    public void recordRecovery() {
        hadVoters = true;
        lost.clear();
    }

    void recordLeaveRequest() {
        firstListAtRisk |= !hadVoters;
    }

    /** Whether the first voter list may have been incomplete, or a key may have lost a majority of its replicas. */
    public boolean mayNeedConfirmation() {
        return firstListAtRisk || cluster.checkedQuorum().n() - maxLost < majority();
    }

    /** Whether all replicas that accepted some Paxos write may have lost their disks. */
    public boolean mayHaveLostWrites() {
        return maxLost >= majority();
    }

    private int majority() {
        return VoterList.majorityOf(cluster.checkedQuorum().n());
    }
}

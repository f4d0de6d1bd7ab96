package io.kvorum.sim.cluster;

import io.kvorum.cluster.VoterList;
import java.util.Set;
import java.util.TreeSet;

/** Keeps count of what may leave a cluster without a vote, so that an operator has to confirm its members. */
public final class LostVotes {
    private static final long EVERY_NANOS = 100_000_000L;

    private final SimCluster cluster;
    /** Nodes that lost their disk since all members last had all their votes. */
    private final Set<String> lost = new TreeSet<>();

    private int maxLost;
    private boolean hadVoters;
    private boolean firstListSpoilt;

    LostVotes(SimCluster cluster) {
        this.cluster = cluster;
    }

    public void watch() {
        if ((!hadVoters || !lost.isEmpty()) && allVote()) {
            hadVoters = true;
            lost.clear();
        }
        cluster.time().after(EVERY_NANOS, this::watch);
    }

    private boolean allVote() {
        return cluster.nodes().stream().filter(SimNode::wasStarted).allMatch(SimNode::votes);
    }

    void lostDisk(String node) {
        lost.add(node);
        maxLost = Math.max(maxLost, lost.size());
        firstListSpoilt |= !hadVoters;
    }

    /** All members have their votes, whatever the nodes say that have left. */
    public void restored() {
        hadVoters = true;
        lost.clear();
    }

    void askedToGo() {
        firstListSpoilt |= !hadVoters;
    }

    /** Whether the first voter list may have lacked a member, or a key the majority of its replicas. */
    public boolean mayNeedConfirmation() {
        return firstListSpoilt || cluster.judgedQuorum().n() - maxLost < majority();
    }

    /** Whether all replicas may be gone that took some round's write. */
    public boolean mayHaveLostWrites() {
        return maxLost >= majority();
    }

    private int majority() {
        return VoterList.majorityOf(cluster.judgedQuorum().n());
    }
}

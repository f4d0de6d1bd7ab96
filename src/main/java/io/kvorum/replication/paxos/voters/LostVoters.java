package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Distinguishes a stall that only an operator's confirmation can end from a stall that the members can end themselves.
 * A voter counts as lost if its node has become a different voter, or has left and does not respond. A member that is
 * merely down is not lost. Only diagnostics depend on this class.
 */
final class LostVoters {
    private final StatusTally tally;
    private final Placement placement;

    private LostVoters(StatusTally tally, Placement placement) {
        this.tally = tally;
        this.placement = placement;
    }

    /** The keys whose replicas cannot all get a vote without a confirmation, even if every member is running. */
    static KeyRanges keys(StatusTally tally, Placement placement) {
        return new LostVoters(tally, placement).keys();
    }

    private KeyRanges keys() {
        VoterLists lists = tally.lists();
        if (lists.isEmpty()) {
            // A node on an empty disk gets the list from the first member that responds.
            return tally.own().departed() > 0 && tally.absentMembers().isEmpty() ? KeyRanges.ALL : KeyRanges.NONE;
        }
        if (!tally.rivals().isEmpty()) {
            return tally.nobodyHasLeft() ? KeyRanges.NONE : KeyRanges.ALL;
        }
        VoterList inForce = lists.inForce();
        if (inForce.voters().size() - lost(inForce).size() < inForce.majority()) {
            return KeyRanges.ALL;
        }
        Map<Voter, KeyRanges> stuck = Map.of();
        for (long number = lists.settled() + 1; number <= lists.last(); number++) {
            stuck = stuck(number, stuck);
        }
        return KeyRanges.inAtLeast(1, stuck.values());
    }

    private List<Voter> lost(VoterList list) {
        return list.voters().stream()
                .filter(voter -> tally.answers(voter.id())
                        ? tally.reportOf(voter) == null
                        : !tally.own().members().contains(voter.id()))
                .toList();
    }

    /**
     * The keys that each voter will never receive under the list with the given number. Voters without such keys are
     * omitted.
     *
     * @param before the result for the previous list
     */
    private Map<Voter, KeyRanges> stuck(long number, Map<Voter, KeyRanges> before) {
        KeyRanges unobtainable = withTooFewSources(number, before);
        Map<Voter, KeyRanges> stuck = new HashMap<>();
        if (unobtainable.isEmpty()) {
            return stuck;
        }
        for (Voter voter : tally.lists().get(number).voters()) {
            // A voter keeps its vote on the keys that it receives under the previous list.
            KeyRanges coming = lacks(voter, number - 1).minus(before.getOrDefault(voter, KeyRanges.NONE));
            KeyRanges keys = lacks(voter, number).within(unobtainable).minus(coming);
            if (!keys.isEmpty()) {
                stuck.put(voter, keys);
            }
        }
        return stuck;
    }

    /**
     * The keys that have too few sources left. A founded list needs all its voters as sources, and an elected list
     * needs a majority of each key's former replicas.
     */
    private KeyRanges withTooFewSources(long number, Map<Voter, KeyRanges> stuckBefore) {
        if (number == 1) {
            return lost(tally.lists().get(1)).isEmpty() ? KeyRanges.NONE : KeyRanges.ALL;
        }
        VoterList before = tally.lists().get(number - 1);
        int replicas = Math.min(before.placement(placement).n(), before.voters().size());
        int spare = replicas - tally.sourcesNeeded(number, placement);
        List<Voter> lost = lost(before);
        // An ordinary rebuild returns here, which avoids building a ring on every beat.
        if (lost.size() + stuckBefore.size() <= spare) {
            return KeyRanges.NONE;
        }
        List<KeyRanges> missing = new ArrayList<>(stuckBefore.values());
        lost.forEach(voter -> missing.add(before.rangesOf(voter, placement)));
        return KeyRanges.inAtLeast(spare + 1, missing);
    }

    /** The keys that the voter reports as missing under the given list; none if it has not reported. */
    private KeyRanges lacks(Voter voter, long number) {
        Report report = tally.reportOf(voter);
        return report != null && report.lists().isInLineWith(tally.lists())
                ? report.rights().lacks(number)
                : KeyRanges.NONE;
    }
}

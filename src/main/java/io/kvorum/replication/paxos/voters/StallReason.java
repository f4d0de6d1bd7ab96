package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.NodeNames;
import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What keeps a node from voting on all its keys, in words for an operator.
 *
 * @param text what is waited for, and what helps
 * @param mayPass whether it may be over in a moment although nobody does anything
 */
record StallReason(String text, boolean mayPass) {
    static final StallReason STARTING =
            new StallReason("The node has just started and is waiting to hear from another member", true);
    static final StallReason DISK = new StallReason("The node cannot write voters.json. Free up disk space", false);

    private static final String CONFIRM =
            "permanently stop every node that is not a current member, then run \"kvorum cluster confirm\"";

    /**
     * Null when there is none.
     *
     * @param troubles why keys did not come
     */
    static StallReason of(StatusTally tally, int n, List<String> troubles) {
        if (!tally.hasEnoughMembers(n)) {
            return tooFew(tally, n);
        }
        if (tally.lists().isEmpty()) {
            return tally.own().departed() > 0
                    ? new StallReason(
                            "The current members have lost the list of voting nodes. To recover, " + CONFIRM, false)
                    : awaiting("The first election of voting nodes", tally.absentMembers());
        }
        if (!tally.rivals().isEmpty()) {
            return new StallReason(
                    "The list of voting nodes is different on " + names(tally.rivals()) + ". If this persists, "
                            + CONFIRM,
                    true);
        }
        if (!tally.isUpToDate()) {
            return ofElection(tally);
        }
        return tally.own().rights().lacks(tally.lists().last()).isEmpty() ? null : ofTransfer(tally, troubles);
    }

    static StallReason tooFew(StatusTally tally, int n) {
        return new StallReason(
                "With quorum.n=" + n + ", the cluster needs " + VoterList.majorityOf(n)
                        + " members but has only "
                        + tally.own().members().size()
                        + ". Add a node with \"kvorum server --join\"",
                false);
    }

    static StallReason awaiting(String step, List<String> absent) {
        return new StallReason(
                absent.isEmpty()
                        ? step + " is in progress"
                        : step + " cannot finish without " + names(absent)
                                + ". Start any node that is down, or remove it with \"kvorum cluster leave\"",
                true);
    }

    private static StallReason ofElection(StatusTally tally) {
        VoterList voters = tally.lists().inForce();
        List<Voter> supporters = tally.supporters();
        if (supporters.size() >= voters.majority()) {
            return awaiting("The election of new voting nodes", tally.awaitedNewcomers());
        }
        List<Voter> others = voters.voters().stream()
                .filter(voter -> !supporters.contains(voter))
                .toList();
        return new StallReason(
                "The cluster needs " + voters.majority() + " of its "
                        + voters.voters().size() + " voting nodes. Restart "
                        + described(tally, others)
                        + (others.size() == 1
                                ? " with its original data directory"
                                : " with their original data directories")
                        + ". As a last resort, " + CONFIRM,
                true);
    }

    private static StallReason ofTransfer(StatusTally tally, List<String> troubles) {
        List<Voter> gone = tally.sources(tally.lists().last()).stream()
                .filter(voter -> tally.reportOf(voter) == null)
                .toList();
        return new StallReason(
                "Wait for the node to finish copying keys"
                        + gone.stream()
                                .map(voter -> ". Node " + voter.id()
                                        + (tally.answers(voter.id()) ? " has lost its data" : " is not responding"))
                                .collect(Collectors.joining())
                        + (troubles.isEmpty() ? "" : ". " + String.join(". ", troubles))
                        + ". If a majority of a key's replicas are lost, " + CONFIRM,
                true);
    }

    private static String described(StatusTally tally, List<Voter> voters) {
        return names(voters.stream()
                .map(voter -> voter.id() + " (" + fate(tally, voter) + ")")
                .toList());
    }

    private static String fate(StatusTally tally, Voter voter) {
        if (!tally.answers(voter.id())) {
            return "not responding";
        }
        return tally.reportOf(voter) == null ? "data missing" : "has a different voter list";
    }

    static String names(List<String> ids) {
        return NodeNames.listed(ids);
    }
}

package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.text.ListFormat;
import java.util.ArrayList;
import java.util.List;

/**
 * What keeps a node from voting on all its keys, in words for an operator.
 *
 * @param text what is waited for, and what helps
 * @param mayPass whether it may be over in a moment although nobody does anything
 */
record StallReason(String text, boolean mayPass) {
    static final StallReason STARTING =
            new StallReason("A node that has just started must first hear from another member", true);
    static final StallReason DISK =
            new StallReason("The list of voting nodes cannot be saved to voters.json. Free up disk space", false);

    private static final String CONFIRM =
            "make sure that all former members are permanently stopped, then run \"kvorum cluster confirm\"";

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
                            "The list of voting nodes has been lost: no current member has a copy. To recover, "
                                    + CONFIRM,
                            false)
                    : awaiting("choosing its initial voting nodes", tally.absentMembers());
        }
        if (!tally.rivals().isEmpty()) {
            return new StallReason(
                    "A conflicting list of voting nodes was reported by " + ListFormat.format(tally.rivals())
                            + ". If this persists, " + CONFIRM,
                    true);
        }
        if (!tally.isUpToDate()) {
            return ofElection(tally);
        }
        return tally.own().rights().lacks(tally.lists().last()).isEmpty() ? null : ofTransfer(tally, troubles);
    }

    static StallReason tooFew(StatusTally tally, int n) {
        return new StallReason(
                "With quorum.n=" + n + ", the cluster needs at least " + VoterList.majorityOf(n)
                        + " members, but it has only " + tally.own().members().size()
                        + ". Add a node with \"kvorum server --join\"",
                false);
    }

    private static StallReason awaiting(String doing, List<String> absent) {
        String waiting = absent.isEmpty()
                ? ""
                : " and is waiting for " + ListFormat.format(absent) + ". " + startOrRemove(absent);
        return new StallReason("The cluster is " + doing + waiting, true);
    }

    static String startOrRemove(List<String> absent) {
        return absent.size() == 1
                ? "Start " + absent.get(0) + " if it is down, or remove it with \"kvorum cluster leave\""
                : "Start them if they are down, or remove them with \"kvorum cluster leave\"";
    }

    private static StallReason ofElection(StatusTally tally) {
        VoterList voters = tally.lists().inForce();
        List<Voter> supporters = tally.supporters();
        if (supporters.size() >= voters.majority()) {
            return awaiting("changing its voting nodes", tally.awaitedNewcomers());
        }
        List<Voter> others = voters.voters().stream()
                .filter(voter -> !supporters.contains(voter))
                .toList();
        int size = voters.voters().size();
        String needed = size == 1 ? "its only voting node" : voters.majority() + " of its " + size + " voting nodes";
        return new StallReason(
                "The cluster needs " + (size == 2 ? "both of its voting nodes" : needed) + ", but "
                        + described(tally, others)
                        + (others.size() == 1
                                ? ". Restart it with its original data directory"
                                : ". Restart them with their original data directories")
                        + ". If that is impossible, " + CONFIRM + " to continue with the current members",
                true);
    }

    private static StallReason ofTransfer(StatusTally tally, List<String> troubles) {
        List<Voter> gone = tally.sources(tally.lists().last()).stream()
                .filter(voter -> tally.reportOf(voter) == null)
                .toList();
        return new StallReason(
                "Keys are still being copied from other nodes"
                        + (gone.isEmpty() ? "" : ", but " + described(tally, gone))
                        + (troubles.isEmpty()
                                ? ""
                                : ". The last attempt failed and will be retried. Cause: "
                                        + String.join("; ", troubles))
                        + (gone.isEmpty() && troubles.isEmpty() ? ". Wait for the copy to finish" : "")
                        + ". If a majority of a key's replicas cannot be recovered, " + CONFIRM
                        + " to continue with the surviving data",
                true);
    }

    private static String described(StatusTally tally, List<Voter> voters) {
        List<String> silent = new ArrayList<>();
        List<String> clauses = new ArrayList<>();
        for (Voter voter : voters) {
            if (tally.answers(voter.id())) {
                clauses.add(voter.id() + " " + fate(tally, voter));
            } else {
                silent.add(voter.id());
            }
        }
        if (!silent.isEmpty()) {
            clauses.add(0, ListFormat.format(silent) + (silent.size() == 1 ? " is" : " are") + " not responding");
        }
        return ListFormat.format(clauses);
    }

    private static String fate(StatusTally tally, Voter voter) {
        return tally.reportOf(voter) == null ? "has lost its data" : "has a different list of voting nodes";
    }
}

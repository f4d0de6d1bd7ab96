package io.kvorum.replication.voters;

import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import java.util.List;

/**
 * What keeps a node from voting on all its keys, in words for an operator.
 *
 * @param text what is waited for, and what helps
 * @param mayPass whether it may be over in a moment although nobody does anything
 */
record Hindrance(String text, boolean mayPass) {
    static final Hindrance STARTING =
            new Hindrance("The node has just started, and waits to hear from another member", true);
    static final Hindrance DISK = new Hindrance("The node cannot write voters.json: make room on its disk", false);

    private static final String CONFIRM = "stop for good every node that is no member, and run: kvorum cluster confirm";

    /**
     * Null when there is none.
     *
     * @param troubles why keys did not come
     */
    static Hindrance of(Census census, int n, List<String> troubles) {
        if (!census.hasEnoughMembers(n)) {
            return tooFew(census, n);
        }
        if (census.lists().isEmpty()) {
            return census.own().departed() > 0
                    ? new Hindrance("There is no voter list, and a node that has left may have one: " + CONFIRM, false)
                    : awaiting("The first voter list needs all members", census.absentMembers());
        }
        if (!census.rivals().isEmpty()) {
            return new Hindrance(
                    "Another voter list is in force at " + names(census.rivals()) + ". If that lasts, " + CONFIRM,
                    true);
        }
        if (!census.isUpToDate()) {
            return ofElection(census);
        }
        return census.own().franchise().lacks(census.lists().last()).isEmpty() ? null : ofIntake(census, troubles);
    }

    static Hindrance tooFew(Census census, int n) {
        return new Hindrance(
                "Conditional writes need " + VoterList.majorityOf(n) + " members with quorum.n = " + n
                        + ", and the cluster has " + census.own().members().size()
                        + ": add a node with kvorum server --join",
                false);
    }

    static Hindrance awaiting(String need, List<String> absent) {
        return new Hindrance(
                absent.isEmpty()
                        ? need + ", and is being made"
                        : need + ", and waits for " + names(absent)
                                + ": start each, or remove it with kvorum cluster leave",
                true);
    }

    private static Hindrance ofElection(Census census) {
        VoterList voters = census.lists().inForce();
        List<Voter> supporters = census.supporters();
        if (supporters.size() >= voters.majority()) {
            return awaiting("The next voter list needs its new members", census.awaitedNewcomers());
        }
        List<Voter> others = voters.voters().stream()
                .filter(voter -> !supporters.contains(voter))
                .toList();
        return new Hindrance(
                "The next voter list needs " + voters.majority() + " of the voters " + names(voters.ids())
                        + ", and waits for " + described(census, others)
                        + ". Bring them back with their data. If you cannot, " + CONFIRM,
                true);
    }

    private static Hindrance ofIntake(Census census, List<String> troubles) {
        List<Voter> gone = census.sources(census.lists().last()).stream()
                .filter(voter -> census.reportOf(voter) == null)
                .toList();
        return new Hindrance(
                "The node receives the keys of conditional writes from their former replicas"
                        + (gone.isEmpty() ? "" : ", and misses " + described(census, gone))
                        + (troubles.isEmpty() ? "" : " (" + String.join("; ", troubles) + ")")
                        + ". If most replicas of a key are lost, " + CONFIRM,
                true);
    }

    private static String described(Census census, List<Voter> voters) {
        return names(voters.stream()
                .map(voter -> voter.id() + " (" + fate(census, voter) + ")")
                .toList());
    }

    private static String fate(Census census, Voter voter) {
        if (!census.answers(voter.id())) {
            return "silent";
        }
        return census.reportOf(voter) == null ? "lost its data" : "goes by another list";
    }

    static String names(List<String> ids) {
        return String.join(", ", ids);
    }
}

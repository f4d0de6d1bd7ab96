package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.ring.KeyRanges;
import io.kvorum.text.ListFormat;
import io.kvorum.text.NodeNames;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Explains to an operator what keeps a node from voting on all its keys. The text suggests a confirmation only if
 * {@link LostVoters} finds no other way, and always states its risks.
 *
 * @param text describes what is awaited, and what would help
 * @param mayPass whether the stall may end shortly without intervention
 */
record StallReason(String text, boolean mayPass) {
    static final StallReason STARTING =
            new StallReason("A node that has just started must first hear from another member", true);
    static final StallReason DISK =
            new StallReason("The list of voting nodes cannot be saved to voters.json. Free up disk space", false);

    private static final String CONFIRM =
            "make sure that all former members are permanently stopped, then run \"kvorum cluster confirm\" to"
                    + " continue with the surviving data. Acknowledged writes may be lost, including counter updates"
                    + " and locks with their fencing tokens, so a held lock may be granted again";

    /**
     * Finds the reason for a stall; null if there is no stall.
     *
     * @param lostKeys the result of {@link LostVoters}
     * @param troubles the reasons why transfers of keys failed
     */
    static StallReason of(StatusTally tally, int n, KeyRanges lostKeys, List<String> troubles) {
        if (!tally.hasEnoughMembers(n)) {
            return tooFew(tally, n);
        }
        if (tally.lists().isEmpty()) {
            return ofMissingList(tally, !lostKeys.isEmpty());
        }
        if (!tally.rivals().isEmpty()) {
            return new StallReason(
                    "A conflicting list of voting nodes was reported by " + NodeNames.format(tally.rivals())
                            + (lostKeys.isEmpty()
                                    ? ". It is replaced once all members are up"
                                    : ". If this persists, " + CONFIRM),
                    true);
        }
        if (!tally.isUpToDate()) {
            return ofElection(tally, !lostKeys.isEmpty());
        }
        KeyRanges lacking = tally.own().rights().lacks(tally.lists().last());
        if (lacking.isEmpty()) {
            return null;
        }
        return lostKeys.isEmpty() || lostKeys.within(lacking).isEmpty()
                ? ofTransfer(tally, troubles)
                : ofLostSources(tally);
    }

    boolean needsConfirmation() {
        return text.contains(CONFIRM);
    }

    /**
     * Appends the remedy to the message of a failed request for a key whose voters are lost, unless the message already
     * contains it.
     */
    static String withConfirmation(String message) {
        return message.contains(CONFIRM)
                ? message
                : message + ". Too many voting nodes are lost. If they cannot be recovered, " + CONFIRM;
    }

    static StallReason tooFew(StatusTally tally, int n) {
        return new StallReason(
                "With quorum.n=" + n + ", the cluster needs at least " + VoterList.majorityOf(n)
                        + " members, but it has only " + tally.own().members().size()
                        + ". Add a node with \"kvorum server --join\"",
                false);
    }

    private static String awaiting(String doing, List<String> absent) {
        String waiting = absent.isEmpty()
                ? ""
                : " and is waiting for " + NodeNames.format(absent) + ". " + startOrRemove(absent);
        return "The cluster is " + doing + waiting;
    }

    static String startOrRemove(List<String> absent) {
        return absent.size() == 1
                ? "Start " + absent.get(0) + " if it is down, or remove it with \"kvorum cluster leave\""
                : "Start them if they are down, or remove them with \"kvorum cluster leave\"";
    }

    private static StallReason ofMissingList(StatusTally tally, boolean isLost) {
        if (tally.own().departed() == 0) {
            return new StallReason(awaiting("choosing its initial voting nodes", tally.absentMembers()), true);
        }
        return new StallReason(
                isLost
                        ? "The list of voting nodes has been lost: no current member has a copy. To recover, " + CONFIRM
                        : awaiting("looking for its list of voting nodes", tally.absentMembers()),
                false);
    }

    private static StallReason ofElection(StatusTally tally, boolean isLost) {
        VoterList voters = tally.lists().inForce();
        List<Voter> supporters = tally.supporters();
        if (supporters.size() >= voters.majority()) {
            return new StallReason(awaiting("changing its voting nodes", tally.awaitedNewcomers()), true);
        }
        List<Voter> others = voters.voters().stream()
                .filter(voter -> !supporters.contains(voter))
                .toList();
        int size = voters.voters().size();
        String needed = size == 1 ? "its only voting node" : voters.majority() + " of its " + size + " voting nodes";
        return new StallReason(
                "The cluster needs " + (size == 2 ? "both of its voting nodes" : needed) + ", but "
                        + described(tally, others) + (isLost ? recovery(tally, others) : start(tally, others)),
                true);
    }

    private static StallReason ofTransfer(StatusTally tally, List<String> troubles) {
        List<Voter> silent = tally.sources(tally.lists().last()).stream()
                .filter(voter -> !tally.answers(voter.id()))
                .toList();
        return new StallReason(
                "Keys are still being copied from other nodes"
                        + (silent.isEmpty() ? "" : ", but " + described(tally, silent) + start(tally, silent))
                        + (troubles.isEmpty()
                                ? ""
                                : ". The last attempt failed and will be retried. Cause: "
                                        + String.join("; ", troubles))
                        + (silent.isEmpty() && troubles.isEmpty() ? ". Wait for the copy to finish" : ""),
                true);
    }

    private static StallReason ofLostSources(StatusTally tally) {
        List<Voter> gone = tally.lists().lists().stream()
                .flatMap(list -> list.voters().stream())
                .filter(voter -> tally.reportOf(voter) == null)
                .toList();
        return new StallReason(
                "Some keys have too few replicas left to copy them from: " + described(tally, gone)
                        + recovery(tally, gone),
                true);
    }

    /** The remedy for those of the given voters that are members and do not respond. */
    private static String start(StatusTally tally, List<Voter> voters) {
        List<String> down = silent(tally, voters).stream()
                .filter(tally.own().members()::contains)
                .toList();
        return down.isEmpty() ? "" : ". " + startOrRemove(down);
    }

    /**
     * The remedy for lost voters. A departed voter can still vote if it restarts with its files, but a voter that has
     * run without them never can.
     */
    private static String recovery(StatusTally tally, List<Voter> voters) {
        List<String> silent = silent(tally, voters);
        if (silent.isEmpty()) {
            return ". To recover, " + CONFIRM;
        }
        return ". Restart " + NodeNames.format(silent)
                + (silent.size() == 1 ? " with its original data directory" : " with their original data directories")
                + ". If that is impossible, " + CONFIRM;
    }

    private static List<String> silent(StatusTally tally, List<Voter> voters) {
        return ids(voters, voter -> !tally.answers(voter.id()));
    }

    private static List<String> ids(List<Voter> voters, Predicate<Voter> which) {
        return voters.stream().filter(which).map(Voter::id).distinct().toList();
    }

    private static String described(StatusTally tally, List<Voter> voters) {
        List<String> reset = ids(voters, voter -> tally.answers(voter.id()) && tally.reportOf(voter) == null);
        List<String> differing = ids(voters, voter -> tally.reportOf(voter) != null);
        return ListFormat.format(Stream.of(
                        clause(silent(tally, voters), "is", "are", "not responding"),
                        clause(reset, "was", "were", "started on empty or old files"),
                        clause(differing, "has", "have", "a different list of voting nodes"))
                .flatMap(Optional::stream)
                .toList());
    }

    private static Optional<String> clause(List<String> ids, String singular, String plural, String words) {
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of(NodeNames.format(ids) + " " + (ids.size() == 1 ? singular : plural) + " " + words);
    }
}

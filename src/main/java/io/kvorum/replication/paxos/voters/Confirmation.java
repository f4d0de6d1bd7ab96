package io.kvorum.replication.paxos.voters;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.text.ListFormat;
import java.util.List;

/**
 * The checks behind {@code kvorum cluster confirm}, with which an operator makes the current members the Paxos voters.
 */
final class Confirmation {
    private Confirmation() {}

    /** Whether a new voter list must be founded. None is needed if the members are the voters and have their keys. */
    static boolean isNeeded(StatusTally tally) {
        return !tally.isUpToDate() || !tally.allHaveReceived();
    }

    /**
     * Checks that the confirmation is safe, as far as this node can tell.
     *
     * @throws KvorumException if the members cannot become the voters, or a former voter outside the cluster is still
     *     running
     */
    static void validate(StatusTally tally, int n) {
        List<String> members = tally.own().members();
        String self = tally.own().voter().id();
        if (!members.contains(self)) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT,
                    "Node " + self + " is not a member. Run \"kvorum cluster confirm\" against a current member");
        }
        if (!tally.hasEnoughMembers(n)) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT, StallReason.tooFew(tally, n).text());
        }
        List<String> absent = tally.absentMembers();
        if (!absent.isEmpty()) {
            throw new KvorumException(
                    FailureCode.VOTERS_UNAVAILABLE,
                    "Cannot confirm cluster membership while " + ListFormat.format(absent)
                            + (absent.size() == 1 ? " is" : " are") + " unavailable. "
                            + StallReason.startOrRemove(absent));
        }
        if (isNeeded(tally)) {
            requireNoFormerVoterRunning(tally, members);
        }
    }

    private static void requireNoFormerVoterRunning(StatusTally tally, List<String> members) {
        List<String> outside = tally.reports().keySet().stream()
                .filter(id -> !members.contains(id))
                // Joining nodes report too, and have never been voters.
                .filter(id -> tally.lists().lists().stream().anyMatch(list -> list.find(id) != null))
                .toList();
        if (!outside.isEmpty()) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT,
                    "Cannot confirm cluster membership: former " + (outside.size() == 1 ? "member " : "members ")
                            + ListFormat.format(outside)
                            + (outside.size() == 1
                                    ? " is still running. Shut it down for good, or add it"
                                    : " are still running. Shut them down for good, or add them")
                            + " back with \"kvorum cluster join\"");
        }
    }
}

package io.kvorum.replication.paxos.voters;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.text.ListFormat;
import java.util.List;

/** Validates an operator's confirmation of the members, as far as a node can check it. */
final class Confirmation {
    private Confirmation() {}

    /**
     * Whether a new voter list must be founded. None is needed if the members already are the voters and have their
     * keys.
     *
     * @throws KvorumException if the members cannot become the voters, or a former voter outside the cluster is still
     *     running
     */
    static boolean isNeeded(StatusTally tally, int n) {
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
        if (tally.isUpToDate() && tally.allHaveReceived()) {
            return false;
        }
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
        return true;
    }
}

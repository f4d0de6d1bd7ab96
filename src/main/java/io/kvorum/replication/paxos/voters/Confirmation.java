package io.kvorum.replication.paxos.voters;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.List;

/** Checks an operator's confirmation of the members, as far as a node can. */
final class Confirmation {
    private Confirmation() {}

    /**
     * Whether a list has to be founded: not when the members are the voters, and have their keys.
     *
     * @throws KvorumException when these members cannot become the voters, or a node outside is seen to run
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
        if (!tally.absentMembers().isEmpty()) {
            throw new KvorumException(
                    FailureCode.VOTERS_UNAVAILABLE,
                    StallReason.awaiting("The confirmation", tally.absentMembers())
                            .text());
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
                    "Cannot confirm the members while a former voting node is still running. Stop "
                            + StallReason.names(outside) + " permanently, or add "
                            + (outside.size() == 1 ? "it" : "them") + " back with \"kvorum cluster join\"");
        }
        return true;
    }
}

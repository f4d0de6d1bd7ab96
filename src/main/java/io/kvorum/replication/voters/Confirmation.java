package io.kvorum.replication.voters;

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
    static boolean isNeeded(Census census, int n) {
        List<String> members = census.own().members();
        String self = census.own().voter().id();
        if (!members.contains(self)) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT, "Node " + self + " is no member: ask a member to confirm");
        }
        if (!census.hasEnoughMembers(n)) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT, Hindrance.tooFew(census, n).text());
        }
        if (!census.absentMembers().isEmpty()) {
            throw new KvorumException(
                    FailureCode.VOTERS_UNAVAILABLE,
                    Hindrance.awaiting("A confirmation needs all members", census.absentMembers())
                            .text());
        }
        if (census.isUpToDate() && census.allHaveReceived()) {
            return false;
        }
        List<String> outside = census.reports().keySet().stream()
                .filter(id -> !members.contains(id))
                .toList();
        if (!outside.isEmpty()) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT,
                    "Nothing was confirmed, because former voters still run: " + Hindrance.names(outside)
                            + ". Take each back with kvorum cluster join, or stop it for good");
        }
        return true;
    }
}

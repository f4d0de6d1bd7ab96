package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.AcceptorState;
import io.kvorum.cluster.Readiness;
import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VotingRights;
import io.kvorum.ring.KeyRanges;
import java.util.List;

/** What nodes say to each other about voter lists. */
public final class VoterMessages {
    private VoterMessages() {}

    /**
     * What a node tells of itself. It is answered with the other's.
     *
     * @param members the ids in its member list, sorted
     * @param departed how many have left by that list
     */
    public record Report(VotingRights rights, List<String> members, long departed, Readiness readiness) {
        public Report {
            members = List.copyOf(members);
        }

        /** Of a node that knows no moves. */
        public Report(VotingRights rights, List<String> members, long departed) {
            this(rights, members, departed, Readiness.NONE);
        }

        Voter voter() {
            return rights.voter();
        }

        VoterLists lists() {
            return rights.lists();
        }
    }

    /**
     * A step of an election.
     *
     * @param after the id of the list whose successor is elected
     * @param list to be accepted; null asks for a promise
     */
    public record ElectionRequest(Voter to, String after, long ballot, VoterList list) {}

    /** The answer to a request, with what the voter has pledged by now. */
    public record ElectionReply(boolean granted, AcceptorState acceptorState) {}

    /**
     * Asks for a page of reserved keys.
     *
     * @param number of the voter list by which the asker receives them
     * @param list the id of that list
     * @param cursor null for the first page
     */
    public record Pull(Voter from, long number, String list, KeyRanges keys, String cursor) {
        Pull at(String next) {
            return new Pull(from, number, list, keys, next);
        }
    }
}

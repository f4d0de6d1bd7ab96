package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.AcceptorState;
import io.kvorum.cluster.Readiness;
import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VotingRights;
import io.kvorum.ring.KeyRanges;
import java.util.List;

/** The messages that nodes exchange about voter lists. */
public final class VoterMessages {
    private VoterMessages() {}

    /**
     * A node's report on its own state. The receiver responds with its own report.
     *
     * @param members the ids in the node's member list, sorted
     * @param departed the number of nodes that have left, according to that list
     */
    public record Report(VotingRights rights, List<String> members, long departed, Readiness readiness) {
        public Report {
            members = List.copyOf(members);
        }

        /** Creates the report of a node that does not support moves. */
        public Report(VotingRights rights, List<String> members, long departed) {
            this(rights, members, departed, Readiness.NONE);
        }

        Voter voter() {
            return rights.voter();
        }

        VoterLists lists() {
            return rights.lists();
        }

        /**
         * An equal report that uses the other report's member list and voter lists wherever they are equal. A node
         * compares all reports with its own at every step, and only identical lists compare in constant time.
         */
        Report sharingListsWith(Report other) {
            VoterLists own = lists();
            List<VoterList> known = other.lists().lists();
            List<VoterList> shared = own.lists().stream()
                    .map(list -> known.stream().filter(list::equals).findFirst().orElse(list))
                    .toList();
            return new Report(
                    new VotingRights(
                            voter(),
                            new VoterLists(own.confirmations(), own.origin(), own.settled(), shared),
                            rights.lacking()),
                    members.equals(other.members) ? other.members : members,
                    departed,
                    readiness);
        }
    }

    /**
     * A Paxos prepare or accept request in the election of a voter list.
     *
     * @param after the id of the list whose successor is being elected
     * @param list the list to accept; null for a prepare request
     */
    public record ElectionRequest(Voter to, String after, long ballot, VoterList list) {}

    /** The response to an {@link ElectionRequest}, with what the acceptor has promised and accepted so far. */
    public record ElectionReply(boolean granted, AcceptorState acceptorState) {}

    /**
     * A request for a page of reserved keys.
     *
     * @param number the number of the voter list under which the caller receives the keys
     * @param list the id of that list
     * @param cursor null for the first page
     */
    public record Pull(Voter from, long number, String list, KeyRanges keys, String cursor) {
        Pull at(String next) {
            return new Pull(from, number, list, keys, next);
        }
    }
}

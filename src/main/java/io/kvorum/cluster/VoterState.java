package io.kvorum.cluster;

import io.kvorum.ring.Placement;

/**
 * All that a node remembers as a voter.
 *
 * @param placement by which the lists give keys to voters
 * @param acceptorState for the list that is to follow the one in force
 */
public record VoterState(Placement placement, VotingRights rights, AcceptorState acceptorState) {
    public Voter voter() {
        return rights.voter();
    }

    public VoterLists lists() {
        return rights.lists();
    }

    /** The same with other rights. A pledge binds one voter in one election. */
    public VoterState with(VotingRights next) {
        boolean binds = next.voter().equals(voter()) && next.lists().endsLike(lists());
        return new VoterState(placement, next, binds ? acceptorState : AcceptorState.NONE);
    }

    public VoterState with(AcceptorState next) {
        return new VoterState(placement, rights, next);
    }
}

package io.kvorum.cluster;

import io.kvorum.ring.Placement;

/**
 * Everything that a node must remember as a voter.
 *
 * @param placement the placement by which the voter lists assign keys to voters
 * @param acceptorState the node's state in the election of the list that will follow the one in force
 */
public record VoterState(Placement placement, VotingRights rights, AcceptorState acceptorState) {
    public Voter voter() {
        return rights.voter();
    }

    public VoterLists lists() {
        return rights.lists();
    }

    /**
     * This state with other rights. The acceptor state is reset if the voter or the list in force changes, because it
     * binds only one voter in one election.
     */
    public VoterState with(VotingRights next) {
        boolean binds = next.voter().equals(voter()) && next.lists().endsLike(lists());
        return new VoterState(placement, next, binds ? acceptorState : AcceptorState.NONE);
    }

    public VoterState with(AcceptorState next) {
        return new VoterState(placement, rights, next);
    }
}

package io.kvorum.cluster;

/**
 * A voter's state as an acceptor in the single-decree Paxos that elects the next voter list.
 *
 * @param promised the highest ballot promised; the voter accepts nothing with a lower one
 * @param acceptedAt the ballot of {@code accepted}
 * @param accepted the last list that the voter accepted; null if there is none
 */
public record AcceptorState(long promised, long acceptedAt, VoterList accepted) {
    public static final AcceptorState NONE = new AcceptorState(0, 0, null);

    /**
     * Whether the voter grants a prepare or an accept request. It promises each ballot only once, so at most one
     * proposer gets a majority for a ballot.
     *
     * @param list the list to accept; null for a prepare
     */
    public boolean grants(long ballot, VoterList list) {
        return list == null ? ballot > promised : ballot >= promised;
    }

    /** The state after a request that the voter {@link #grants}. */
    public AcceptorState after(long ballot, VoterList list) {
        return list == null ? new AcceptorState(ballot, acceptedAt, accepted) : new AcceptorState(ballot, ballot, list);
    }
}

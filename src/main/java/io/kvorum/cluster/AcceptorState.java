package io.kvorum.cluster;

/**
 * What one voter has said in the election of the next voter list: an acceptor of single-decree Paxos.
 *
 * @param promised the voter accepts nothing with a lower ballot
 * @param acceptedAt the ballot of {@code accepted}
 * @param accepted the last list that the voter accepted; null when there is none
 */
public record AcceptorState(long promised, long acceptedAt, VoterList accepted) {
    public static final AcceptorState NONE = new AcceptorState(0, 0, null);

    /**
     * Whether the voter grants a motion. It promises each ballot once, so only one proposer finds a majority for it.
     *
     * @param list to be accepted; null when a promise is asked for
     */
    public boolean grants(long ballot, VoterList list) {
        return list == null ? ballot > promised : ballot >= promised;
    }

    /** The same after a motion that the voter {@link #grants}. */
    public AcceptorState after(long ballot, VoterList list) {
        return list == null ? new AcceptorState(ballot, acceptedAt, accepted) : new AcceptorState(ballot, ballot, list);
    }
}

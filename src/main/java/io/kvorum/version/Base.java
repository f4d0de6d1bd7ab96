package io.kvorum.version;

/**
 * The part of a key's state on which the write of a Paxos round depends. If two replicas have equal bases, a round
 * would derive the same write from either of them.
 *
 * @param round the ballot of the round that last wrote the key; {@link HybridTimestamp#ZERO} if nothing is written
 * @param hasValue whether that write is a value which has not expired
 */
public record Base(HybridTimestamp round, boolean hasValue) {
    /** The base of a key that was never written, or was purged. */
    public static final Base NONE = new Base(HybridTimestamp.ZERO, false);

    /**
     * The base of a state. Returns null if the last write is a plain one, because two plain writes can have the same
     * timestamp.
     */
    public static Base of(Versioned state, long wallMillis) {
        Sibling last = state.last();
        if (last == null) {
            return NONE;
        }
        return last.isOfRound() ? new Base(last.timestamp(), !last.isTombstone() && !last.isOver(wallMillis)) : null;
    }
}

package io.kvorum.version;

/**
 * All that a round's write depends on in the state that it found. Replicas with equal bases would lead a round to the same write.
 *
 * @param round the round that wrote the key last; {@link HybridTimestamp#ZERO} when nothing is written
 * @param hasValue whether that write is a value which has not expired
 */
public record Base(HybridTimestamp round, boolean hasValue) {
    /** The base of a key that was never written, or was purged. */
    public static final Base NONE = new Base(HybridTimestamp.ZERO, false);

    /** Null when the last write is a plain one, because two of those can have the same timestamp. */
    public static Base of(Versioned state, long wallMillis) {
        Sibling last = state.last();
        if (last == null) {
            return NONE;
        }
        return last.isOfRound() ? new Base(last.timestamp(), !last.isTombstone() && !last.isOver(wallMillis)) : null;
    }
}

package io.kvorum.paxos;

import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.Optional;

/**
 * The part of a key's state on which a proposal depends. Acceptors with equal bases would lead a proposer to the same
 * proposal, so it need not hear their promises first.
 *
 * @param ballot the ballot of the key's last write; {@link HybridTimestamp#ZERO} if nothing is written
 * @param hasValue whether that write is a value which has not expired
 */
public record Base(HybridTimestamp ballot, boolean hasValue) {
    /** The base of a key that was never written, or was purged. */
    public static final Base NONE = new Base(HybridTimestamp.ZERO, false);

    /** The base of a state. Empty if the last write is a plain one, because two of those can share a timestamp. */
    public static Optional<Base> of(Versioned state, long wallMillis) {
        Sibling last = state.last();
        if (last == null) {
            return Optional.of(NONE);
        }
        return last.isOfRound()
                ? Optional.of(new Base(last.timestamp(), !last.isTombstone() && !last.isOver(wallMillis)))
                : Optional.empty();
    }
}

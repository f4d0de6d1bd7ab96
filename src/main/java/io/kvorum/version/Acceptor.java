package io.kvorum.version;

/**
 * What a replica may do with a key in a round, and once the key is reserved. This is the acceptor of CASPaxos, with
 * timestamps as ballots.
 */
public final class Acceptor {
    private Acceptor() {}

    /** Whether the replica may promise this round. It promises no timestamp twice, so two rounds never write with the same one. */
    public static boolean mayPromise(Versioned held, HybridTimestamp round) {
        return round.compareTo(held.latest()) > 0;
    }

    /** Whether the replica may say yes to what a round writes. A copy may have brought the same already. */
    public static boolean mayAccept(Versioned held, Versioned written) {
        return keepsPromise(held, written.last()) && !held.isLaterThan(written);
    }

    /** Whether the replica may promise a round and accept its write in one step: its answer to the promise would have changed nothing. */
    public static boolean mayCombine(Versioned held, Versioned written, Base base, long wallMillis) {
        return mayPromise(held, written.promised()) && base.equals(Base.of(held, wallMillis));
    }

    /** The state of a reserved key after a record came outside of a round. Its promise is taken over in any case. */
    public static Versioned afterCopy(Versioned held, Versioned copy) {
        // The context of an older plain write stays out: its coordinator tries again in a round, unless its dot is
        // covered.
        boolean merges = copy.isLaterThan(held) ? keepsPromise(held, copy.last()) : copy.isReserved();
        return merges ? held.merge(copy, ConflictPolicy.LWW) : held.promising(copy.promised());
    }

    /**
     * Whether a replica with a promise may say that it has stored a record. A record without a promise may be a plain write. A round that is
     * between its two steps would replace that write unseen.
     *
     * @param after the replica's state when it has taken what it may
     */
    public static boolean acknowledges(Versioned after, Versioned copy) {
        return copy.isReserved() && !copy.isLaterThan(after);
    }

    /** Whether a round is too old for a replica with this promise floor, whatever it holds: the key may have been purged. */
    public static boolean isBelowFloor(HybridTimestamp round, long floorMillis) {
        return floorMillis > 0 && round.millis() <= floorMillis;
    }

    /**
     * Whether a copy may bring back a value that a purged tombstone had replaced. It may as well be one that the replica missed, and only
     * a round can tell.
     */
    public static boolean mayUndoPurge(Versioned held, Versioned copy, long floorMillis) {
        return copy.isReserved()
                && copy.isLaterThan(held)
                && !copy.last().isTombstone()
                && isBelowFloor(copy.maxTimestamp(), floorMillis);
    }

    private static boolean keepsPromise(Versioned held, Sibling offered) {
        int order = offered.timestamp().compareTo(held.promised());
        return order > 0 || (order == 0 && offered.isOfRound());
    }
}

package io.kvorum.paxos;

import io.kvorum.paxos.PaxosMessage.Prepare;
import io.kvorum.paxos.PaxosMessage.PrepareAndAccept;
import io.kvorum.paxos.PaxosMessage.Proposal;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.Optional;

/**
 * The Paxos acceptor for one key. Its whole state is the key's record: the promise is an attribute, and the last write
 * is the accepted value, whose timestamp is its ballot.
 *
 * <p>Records also reach a replica outside of Paxos, as plain writes, hints and repairs. The static methods keep these
 * <em>copies</em> from breaking a promise.
 *
 * @param held the key's newest record, on disk or not
 * @param floorMillis the node's promise floor, which stands in for the promises of purged keys; 0 without one
 */
public record Acceptor(Optional<Record> held, long floorMillis, long wallMillis) {
    /** A vote, and the state that must be on disk before the vote is sent. A rejection leaves the state as it was. */
    public record Decision(Vote vote, Versioned state) {}

    /** Phase 1. No ballot is promised twice, so two rounds never write with the same timestamp. */
    public Decision onPrepare(Prepare prepare) {
        if (!mayPromise(prepare.ballot())) {
            return reject(state().latest());
        }
        Vote promise = new Vote.Promised(held, wallMillis, floorMillis);
        return unlessBelowFloor(prepare.ballot(), new Decision(promise, state().promising(prepare.ballot())));
    }

    /** Phase 2. A copy may have brought the same proposal already, which is no reason to reject it. */
    public Decision onAccept(Proposal proposal) {
        Versioned proposed = proposal.record().versioned();
        if (!keepsPromise(state(), proposed.last())
                || state().isLaterThan(proposed)
                || (proposal instanceof PrepareAndAccept combined && !maySkipPrepare(combined))) {
            return reject(state().latest());
        }
        Versioned accepted = state().merge(proposed, ConflictPolicy.LWW);
        return unlessBelowFloor(proposed.promised(), new Decision(new Vote.Accepted(wallMillis), accepted));
    }

    /** The key's state before the message. */
    public Versioned state() {
        return held.isEmpty() ? Versioned.empty() : held.get().versioned();
    }

    private boolean mayPromise(HybridTimestamp ballot) {
        return ballot.compareTo(state().latest()) > 0;
    }

    /** Phase 1 can be skipped if this acceptor would promise, and its promise would not change the proposal. */
    private boolean maySkipPrepare(PrepareAndAccept combined) {
        return mayPromise(combined.record().versioned().promised())
                && Base.of(state(), wallMillis).equals(Optional.of(combined.base()));
    }

    private Decision unlessBelowFloor(HybridTimestamp ballot, Decision granted) {
        return isBelowFloor(ballot, floorMillis) ? reject(HybridTimestamp.ofMillis(floorMillis + 1)) : granted;
    }

    private Decision reject(HybridTimestamp highestSeen) {
        return new Decision(new Vote.Rejected(highestSeen), state());
    }

    /** Whether a promise that the key's record lacks forbids granting this prepare or proposal. */
    public static boolean breaks(PaxosMessage message, HybridTimestamp ballot, HybridTimestamp unsynced) {
        int order = ballot.compareTo(unsynced);
        return order < 0 || (order == 0 && !(message instanceof PaxosMessage.Accept));
    }

    /**
     * The state that a copy meets, given a promise that the record may lack. If two different writes are both below
     * that promise, its round may have seen only the earlier. The record then takes the promise, or a read could
     * mistake the later write for chosen. Other records stay as they are, because an open promise costs a round.
     */
    public static Versioned beforeCopy(Versioned held, Versioned copy, HybridTimestamp unsynced) {
        boolean areBelow = held.maxTimestamp().max(copy.maxTimestamp()).compareTo(unsynced) <= 0;
        return areBelow && !isSameWrite(held.last(), copy.last()) && !held.isEmpty() ? held.promising(unsynced) : held;
    }

    /** A write stays the same when a replica drops its receipts or its expired value. */
    private static boolean isSameWrite(Sibling one, Sibling other) {
        if (one == null || other == null) {
            return one == null && other == null;
        }
        return one.dot().equals(other.dot()) && one.timestamp().equals(other.timestamp());
    }

    /** The state of a reserved key after a copy has arrived. The copy's promise is taken over in any case. */
    public static Versioned afterCopy(Versioned held, Versioned copy) {
        // An older plain write must not add its dot to the context. Its coordinator retries it in a round, but only if
        // the dot is not covered.
        boolean merges = copy.isLaterThan(held) ? keepsPromise(held, copy.last()) : copy.isReserved();
        return merges ? held.merge(copy, ConflictPolicy.LWW) : held.promising(copy.promised());
    }

    /**
     * Whether a replica with a promise may acknowledge a copy. A copy without a promise may be a plain write, and a
     * round that is between its two phases would replace that write without having seen it.
     *
     * @param after the result of {@link #afterCopy}
     */
    public static boolean acknowledges(Versioned after, Versioned copy) {
        return copy.isReserved() && !copy.isLaterThan(after);
    }

    /** Whether a ballot is too old for a node with this promise floor, because the key may have been purged since. */
    public static boolean isBelowFloor(HybridTimestamp ballot, long floorMillis) {
        return floorMillis > 0 && ballot.millis() <= floorMillis;
    }

    /**
     * Whether a copy may bring back a value that a purged tombstone had replaced. The replica may as well have missed
     * that value, and only a round can tell.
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

package io.kvorum.replication.paxos;

import io.kvorum.request.Waits;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipts;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;

/** The change function of CASPaxos: what a request, or a batch of requests, makes of the state that a round finds. */
interface Change {
    /**
     * Whether the change needs a round, given the key's last write, which is null if there is none. If not, a read can
     * answer, and the request counts as decided at this time.
     */
    boolean changes(Sibling last, long nowMillis);

    /** Completes when the next round may begin. */
    default Future<Void> ready() {
        return Future.succeededFuture();
    }

    /** The state that a round proposes, without its receipts. */
    Versioned next(Round round);

    /** Whether its writes have ids. A competing round cannot make the outcome of such a change unknown. */
    default boolean hasIds() {
        return false;
    }

    /** Whether every client of this change can send its write again, and so learn an outcome that this node cannot tell. */
    default boolean isRepeatable() {
        return false;
    }

    /** Whether several writes share the round. */
    default boolean isShared() {
        return false;
    }

    /** Until when a plain write of the key could still arrive: one that the round found, or the request's own first attempt. */
    long plainUntilMillis(Versioned found);

    /** Records what each request of this change waits for from now on, for the log of slow requests. */
    void waitFor(Waits.Cause cause);

    /** Whether some replica may hold a write of this change. */
    boolean mayBeWritten();

    /** Whether a client is told of a successful write once this state is chosen. W replicas must hold it then. */
    boolean standsIn(Versioned state);

    /**
     * What a round has learned from the promises of a majority.
     *
     * @param found their merged states
     * @param receipts those of that state, which the round changes and writes again
     * @param floorMillis their highest promise floor
     * @param keepMillis how long a receipt is kept
     */
    record Round(
            Versioned found,
            Receipts receipts,
            HybridTimestamp ballot,
            long nowMillis,
            long floorMillis,
            long keepMillis) {
        /** The state with this last write, or with a tombstone if that is null, under the round's ballot. */
        Versioned keeping(Sibling last) {
            return found.afterRound(ballot, last == null ? new Sibling(Dot.NONE, ballot, null) : last);
        }
    }

    /** The change of a read. Its round proposes the state that it found, with a tombstone in place of an expired value. */
    record Identity() implements Change {
        @Override
        public boolean changes(Sibling last, long nowMillis) {
            return false;
        }

        @Override
        public Versioned next(Round round) {
            return round.keeping(round.found().shownAt(round.nowMillis()).last());
        }

        @Override
        public long plainUntilMillis(Versioned found) {
            return ReservedKeys.plainUntilMillis(found);
        }

        @Override
        public void waitFor(Waits.Cause cause) {}

        @Override
        public boolean mayBeWritten() {
            return false;
        }

        @Override
        public boolean standsIn(Versioned state) {
            return false;
        }
    }
}

package io.kvorum.replication.paxos;

import io.kvorum.request.Waits;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;

/** What the rounds of a request, or of a batch of requests, make of a key. CASPaxos calls this the change function. */
interface Change {
    /** Whether it takes a round, given the key's last write; that is null when there is none. If not, a look can answer. */
    boolean changes(Sibling last);

    /** Completes when the next round may begin. */
    default Future<Void> ready() {
        return Future.succeededFuture();
    }

    /**
     * What a round writes.
     *
     * @param found the join of what a majority held when it promised
     * @param floorMillis the highest promise floor of that majority
     */
    Versioned next(Versioned found, HybridTimestamp round, long nowMillis, long floorMillis);

    /** Whether {@link #next} writes the key's receipts itself. Rounds that cross such a change cannot make its outcome unknown. */
    default boolean hasReceipts() {
        return false;
    }

    /** Whether every client of this change can send its write again, and so learn an outcome that this node cannot tell. */
    default boolean isRepeatable() {
        return false;
    }

    /** Until when a plain write of the key could show itself again: one that the round found, or a request's own first attempt. */
    long plainUntilMillis(Versioned found);

    /** Notes for each request of this change what it waits for from now on. */
    void waitFor(Waits.Cause cause);

    /** Whether some replica may hold a write of this change. */
    boolean mayBeWritten();

    /** Whether a client is told of a successful write once this state is chosen. W replicas must hold it then. */
    boolean standsIn(Versioned state);
}

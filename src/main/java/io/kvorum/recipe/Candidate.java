package io.kvorum.recipe;

import io.vertx.core.Future;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * A participant in an election, from {@link KvElection#campaign} until it is closed. It is also closed with the
 * verticle, Vert.x instance or connection that created it. Methods may be called from any thread, but the listener must
 * not block on the returned futures, because they wait up to 5 seconds for the listener.
 */
public final class Candidate {
    private final Confinement confinement;
    private final Campaign campaign;
    private final Supplier<Future<Void>> close;

    Candidate(Confinement confinement, Campaign campaign, Supplier<Future<Void>> close) {
        this.confinement = confinement;
        this.campaign = campaign;
        this.close = close;
    }

    /**
     * Returns whether this candidate is the leader, without contacting a node. After a long process pause, this returns
     * false even before the listener is notified.
     */
    public boolean isLeader() {
        return token().isPresent();
    }

    /** Returns the fencing token while this candidate is the leader; see {@link KvLock#token()}. */
    public OptionalLong token() {
        return campaign.token();
    }

    /**
     * Gives up leadership, if held. Notifies the listener, releases the lock, and campaigns again after giving the
     * other candidates a second to take over.
     *
     * @return a future that fails if no node confirmed the release. It is then retried until the client closes
     */
    public Future<Void> resign() {
        return confinement.run(() -> campaign.resign("The candidate has resigned"));
    }

    /**
     * Resigns and stops campaigning. Wait for the result before closing the {@code KvClient} or its Vert.x instance.
     * Closing again has no effect.
     */
    public Future<Void> close() {
        return close.get();
    }
}

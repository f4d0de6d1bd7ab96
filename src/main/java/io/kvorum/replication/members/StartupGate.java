package io.kvorum.replication.members;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * What a node that has started must know, and have heard from the others, before it serves clients. Used on the coordinator's
 * event loop, but for {@link #requireOpen}, {@link #isStarting} and {@link #isOver}.
 */
public final class StartupGate {
    private final Supplier<Future<Void>> pingAll;
    private final IncarnationMonitor incarnationMonitor;
    private final Runnable renewActor;
    /** Completes when all members that can be reached have been asked. */
    private Future<Void> contact = Future.succeededFuture();

    private volatile boolean open;
    private volatile boolean over;
    private volatile boolean shut;

    /**
     * @param pingAll asks every member that can be reached; never fails
     * @param renewActor has this node mint under another actor from the next write on
     */
    public StartupGate(Supplier<Future<Void>> pingAll, IncarnationMonitor incarnationMonitor, Runnable renewActor) {
        this.pingAll = pingAll;
        this.incarnationMonitor = incarnationMonitor;
        this.renewActor = renewActor;
    }

    /** Lets clients' requests in from now on; to be called once the node knows its cluster. */
    public void open() {
        open = !shut;
        // The first round tells what they knew before this start, the second one that they know of it now.
        contact = pingAll.get().compose(told -> pingAll.get());
    }

    /** Lets none in any more, whatever comes. */
    public void shut() {
        shut = true;
        open = false;
    }

    /**
     * A node that has not joined yet takes itself for the whole cluster: what it acknowledged would be lost. Callable from any
     * thread.
     *
     * @throws KvorumException NOT_READY before {@link #open} and after {@link #shut}
     */
    public void requireOpen() {
        if (!open) {
            throw new KvorumException(FailureCode.NOT_READY, "The node is starting or stopping");
        }
    }

    /** Whether the gate has yet to open. Callable from any thread. */
    public boolean isStarting() {
        return !open && !shut;
    }

    /** Whether a write need not wait for {@link #acquainted} any more. Callable from any thread. */
    public boolean isOver() {
        return over;
    }

    /**
     * To be awaited before the first write. With an old member list this node may acknowledge what it alone has, and nobody
     * would ask it for that. And once the others have answered it may go on under its actor.
     *
     * @return fails with NOT_READY when a new node has heard from nobody
     */
    public Future<Void> acquainted() {
        if (incarnationMonitor.isAcquainted() && (incarnationMonitor.isActorSettled() || contact.isComplete())) {
            return ended();
        }
        if (contact.isComplete()) {
            contact = pingAll.get();
        }
        return contact.compose(asked -> incarnationMonitor.isAcquainted()
                ? ended()
                : Future.failedFuture(new KvorumException(
                        FailureCode.NOT_READY,
                        "The node is new and cannot accept writes until it has checked its member"
                                + " list with another node")));
    }

    private Future<Void> ended() {
        settleActor();
        over = true;
        return Future.succeededFuture();
    }

    /** Under the actor of a clean shutdown only once it is known that no later writes of it were forgotten. */
    public void settleActor() {
        if (!incarnationMonitor.isActorSettled()) {
            incarnationMonitor.actorRenewed();
            renewActor.run();
        }
    }
}

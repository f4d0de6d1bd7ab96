package io.kvorum.replication.members;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * Holds client requests back after a start, until the node knows its cluster and has heard from the other members. Used
 * on the coordinator's event loop, except for {@link #requireOpen}, {@link #isStarting} and {@link #isOver}.
 */
public final class StartupGate {
    /** Why an excluded node refuses requests and fails its probes. */
    public static final String EXCLUDED =
            "The node is checking for keys that were deleted while it was away. Use another node";

    private final Supplier<Future<Void>> pingAll;
    private final IncarnationMonitor incarnationMonitor;
    private final Runnable renewActor;
    /** Completes when all reachable members have been pinged. */
    private Future<Void> contact = Future.succeededFuture();

    private volatile boolean open;
    private volatile boolean over;
    private volatile boolean shut;

    /**
     * Creates a gate that is not open yet.
     *
     * @param pingAll pings every reachable member, and never fails
     * @param renewActor makes this node mint under a new actor from the next write on
     */
    public StartupGate(Supplier<Future<Void>> pingAll, IncarnationMonitor incarnationMonitor, Runnable renewActor) {
        this.pingAll = pingAll;
        this.incarnationMonitor = incarnationMonitor;
        this.renewActor = renewActor;
    }

    /** Starts admitting client requests. Call this once the node knows its cluster. */
    public void open() {
        open = !shut;
        // The first pings show what the members knew before this start, and the second pings that they now know of it.
        contact = pingAll.get().compose(told -> pingAll.get());
    }

    /** Stops admitting requests for good. */
    public void shut() {
        shut = true;
        open = false;
    }

    /**
     * Refuses requests while the gate is not open. A node that has not joined yet considers itself the whole cluster,
     * so writes that it acknowledged would be lost. Callable from any thread.
     *
     * @throws KvorumException NOT_READY before {@link #open} and after {@link #shut}
     */
    public void requireOpen() {
        if (!open) {
            throw new KvorumException(FailureCode.NOT_READY, "The node is starting or stopping");
        }
        if (incarnationMonitor.isExcluded()) {
            throw excluded();
        }
    }

    /** Whether the gate has yet to open. Callable from any thread. */
    public boolean isStarting() {
        return !open && !shut;
    }

    /** Whether the pings that follow {@link #open} have ended. */
    public boolean hasMadeContact() {
        return open && contact.isComplete();
    }

    /** Whether writes no longer need to wait for {@link #awaitFirstContact}. Callable from any thread. */
    public boolean isOver() {
        return over;
    }

    /**
     * Completes when this node may take its first write. With an outdated member list, the node could acknowledge a
     * write that only it holds, and that no other node would ask it for. The members' responses also determine whether
     * the node may keep its actor.
     *
     * @return fails with NOT_READY if a new node has not heard from any other node
     */
    public Future<Void> awaitFirstContact() {
        if (incarnationMonitor.hasCheckedMemberList()
                && (incarnationMonitor.actor().isSettled() || contact.isComplete())) {
            return ended();
        }
        if (contact.isComplete()) {
            contact = pingAll.get();
        }
        return contact.compose(asked -> incarnationMonitor.hasCheckedMemberList()
                ? ended()
                : Future.failedFuture(new KvorumException(
                        FailureCode.NOT_READY,
                        "The node is new and cannot accept writes until it has checked its member"
                                + " list with another node")));
    }

    private static KvorumException excluded() {
        return new KvorumException(FailureCode.NOT_READY, EXCLUDED);
    }

    private Future<Void> ended() {
        if (incarnationMonitor.isExcluded()) {
            return Future.failedFuture(excluded());
        }
        incarnationMonitor.beginsToWrite();
        settleActor();
        over = true;
        return Future.succeededFuture();
    }

    /**
     * Renews the actor, unless it is settled. An actor survives a clean shutdown only once it is known that none of its
     * later writes were lost.
     */
    public void settleActor() {
        if (!incarnationMonitor.actor().isSettled()) {
            incarnationMonitor.actor().renewed();
            renewActor.run();
        }
    }
}

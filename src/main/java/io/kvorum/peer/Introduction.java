package io.kvorum.peer;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.vertx.core.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The announcement of this node's address to the seed at {@code cluster.join}. All members may have changed their
 * addresses since they were last in contact, and the seed's address is then the only one that reaches any of them. Used
 * on the coordinator's loop.
 */
public final class Introduction {
    private static final Logger LOG = LoggerFactory.getLogger(Introduction.class);

    private final String address;
    private final Peers peers;
    private Future<Void> told = Future.succeededFuture();

    /** @param address the seed's address; null if none is configured */
    public Introduction(String address, Peers peers) {
        this.address = address;
        this.peers = peers;
    }

    /**
     * Makes the first announcement, to be awaited before serving clients. Fails if the seed refuses this node, but not
     * if the seed is down or belongs to another cluster.
     */
    public Future<Void> first() {
        if (address == null) {
            return told;
        }
        told = peers.tell(address);
        return told.recover(failure -> {
            if (isRefusal(failure) && !namesAnotherCluster(failure)) {
                return Future.failedFuture(failure);
            }
            LOG.warn(
                    "{}. Starting anyway, because this node is already a member and has a stored member list",
                    failure.getMessage());
            return Future.succeededFuture();
        });
    }

    /** A seed's address may be mistyped or reused, which says nothing against this member. */
    private boolean namesAnotherCluster(Throwable failure) {
        String own = peers.settings().cluster();
        return failure instanceof KvorumException known
                && !own.equals(known.facts().getOrDefault("cluster", own));
    }

    /** Repeats the announcement if no member is reachable. To be called periodically. */
    public void again() {
        if (address != null && told.isComplete() && !peers.reachesAnybody()) {
            told = peers.tell(address);
        }
    }

    /** Whether the failure is a refusal that a retry cannot fix. */
    public static boolean isRefusal(Throwable failure) {
        return !(failure instanceof KvorumException known)
                || !(known.code().retryable() || known.code() == FailureCode.OUTCOME_UNKNOWN);
    }
}

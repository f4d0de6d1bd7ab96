package io.kvorum.peer;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.vertx.core.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the member at {@code cluster.join} where this node is. All may have moved since they last spoke, and then this address
 * is the only one that leads to anybody. Used on the coordinator's loop.
 */
public final class Introduction {
    private static final Logger LOG = LoggerFactory.getLogger(Introduction.class);

    private final String address;
    private final Peers peers;
    private Future<Void> told = Future.succeededFuture();

    /** @param address null when the configuration names none */
    public Introduction(String address, Peers peers) {
        this.address = address;
        this.peers = peers;
    }

    /** To be awaited before this node serves clients; fails when the member refuses it, not when it is down. */
    public Future<Void> first() {
        if (address == null) {
            return told;
        }
        told = peers.tell(address);
        return told.recover(failure -> {
            if (isRefusal(failure)) {
                return Future.failedFuture(failure);
            }
            LOG.warn(
                    "{}. Starting anyway, because this node is already a member and has a stored member list",
                    failure.getMessage());
            return Future.succeededFuture();
        });
    }

    /** To be called now and then. */
    public void again() {
        if (address != null && told.isComplete() && !peers.reachesAnybody()) {
            told = peers.tell(address);
        }
    }

    /** Whether asking again cannot help. */
    public static boolean isRefusal(Throwable failure) {
        return !(failure instanceof KvorumException known)
                || !(known.code().retryable() || known.code() == FailureCode.OUTCOME_UNKNOWN);
    }
}

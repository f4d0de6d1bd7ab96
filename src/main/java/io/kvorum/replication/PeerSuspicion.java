package io.kvorum.replication;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Decides when a request stops waiting for another node. A retry elsewhere competes with that node's rounds, so a
 * single suspicion is not enough: after a pause of this node, every peer looks unresponsive until its responses have
 * been read. Used on a coordinator's loop.
 */
public final class PeerSuspicion {
    /** How often a waiting request asks again whether a node is suspected. */
    public static final long RECHECK_MILLIS = 20;

    private static final long CONFIRM_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    private final ReplicationPorts ports;

    /** When each node was first suspected. A check that finds the node responsive or down removes its entry. */
    private final Map<String, Long> suspectedSinceNanos = new HashMap<>();

    public PeerSuspicion(ReplicationPorts ports) {
        this.ports = ports;
    }

    /**
     * Samples the failure detector and records the result. Returns true if the node is down, or has been suspected at
     * every check for {@link #CONFIRM_NANOS}.
     */
    public boolean pollUnresponsive(String node) {
        return pollUnresponsive(node, 0);
    }

    /** Like {@link #pollUnresponsive(String)}, but the suspicion must have lasted this much longer. */
    boolean pollUnresponsive(String node, long graceNanos) {
        boolean down = !ports.replicas().isUp(node);
        if (down || !ports.replicas().suspects(node)) {
            suspectedSinceNanos.remove(node);
            return down;
        }
        long now = ports.clock().nanoTime();
        return now - suspectedSinceNanos.computeIfAbsent(node, first -> now) >= CONFIRM_NANOS + graceNanos;
    }

    /**
     * Waits for a call that may take long at a healthy node, and probes the node meanwhile.
     *
     * @return empty if the node has stopped responding
     */
    public <T> Future<Optional<T>> awaitUnlessUnresponsive(String node, Future<T> call) {
        return awaitUnless(() -> pollUnresponsive(node), node, call);
    }

    /** Like {@link #awaitUnlessUnresponsive}, with the caller's own condition for giving up. */
    <T> Future<Optional<T>> awaitUnless(BooleanSupplier shouldAbandon, String node, Future<T> call) {
        Promise<Optional<T>> result = Promise.promise();
        call.onComplete(response -> result.tryComplete(Optional.of(response)), result::tryFail);
        recheck(shouldAbandon, node, result);
        return result.future();
    }

    private <T> void recheck(BooleanSupplier shouldAbandon, String node, Promise<Optional<T>> result) {
        ports.scheduler().after(RECHECK_MILLIS, () -> {
            if (result.future().isComplete()) {
                return;
            }
            if (shouldAbandon.getAsBoolean()) {
                result.complete(Optional.empty());
            } else {
                ports.replicas().probe(node);
                recheck(shouldAbandon, node, result);
            }
        });
    }
}

package io.kvorum.replication;

import io.kvorum.quorum.Quorum;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Decides when the copies of a write are sent. A busy coordinator immediately calls only as many peers as W requires,
 * and rotates among them. The other copies go with the next call to their peers, which halves the calls with N=3 and
 * W=2. To the rest of the protocol, a deferred copy is just a slow message. Confined to one event loop.
 */
final class WriteFanOut {
    /**
     * A write does not rely on a peer that is slower than another by more than this factor, such as a peer in a distant
     * zone.
     */
    private static final int SLOW_FACTOR = 2;

    /** Each sample moves a peer's smoothed time by an eighth of the difference. */
    private static final int SMOOTHING = 8;

    private final String self;
    private final ReplicationPorts ports;
    private final DeferredCalls deferred;

    /** The peers whose next copy will be timed, because it is the first of a call. */
    private final Set<String> toSample = new HashSet<>();

    /** How long each peer usually takes to store a copy. */
    private final Map<String, Long> smoothedNanos = new HashMap<>();

    WriteFanOut(ReplicationSettings settings, ReplicationPorts ports) {
        this.self = settings.self();
        this.ports = ports;
        this.deferred = new DeferredCalls(ports.scheduler(), settings.busy().writes(), settings.peerTimeoutMillis());
    }

    /** Counts a write as in flight until it completes. */
    void trackInFlight(Future<?> write) {
        deferred.requestBegan();
        write.onComplete(ended -> deferred.requestEnded());
    }

    /**
     * Chooses the peers to call at once and marks them as called. Returns the other peers, whose copies may be
     * deferred. With W=1 none may be, because an acknowledged write would then stay on a single disk for longer.
     */
    List<String> chooseDeferrable(Quorum quorum) {
        if (!deferred.isBusy() || quorum.isJoint() || quorum.required() < 2) {
            return List.of();
        }
        List<String> deferrable = new ArrayList<>(quorum.replicas());
        int missing = quorum.required() - (deferrable.remove(self) ? 1 : 0);
        while (!deferrable.isEmpty()) {
            deferred.prefer(deferrable, 0);
            if (missing <= 0 && !deferred.isCalled(deferrable.get(0))) {
                break;
            }
            String next = deferrable.remove(0);
            if (deferred.markCalled(next)) {
                toSample.add(next);
            }
            missing -= isUnreliable(next, deferrable) ? 0 : 1;
        }
        return deferrable;
    }

    private boolean isUnreliable(String node, List<String> others) {
        for (String other : others) {
            if (latencyNanos(node) > SLOW_FACTOR * latencyNanos(other)) {
                return true;
            }
        }
        return !ports.replicas().isUp(node) || ports.replicas().suspects(node);
    }

    private long latencyNanos(String node) {
        return smoothedNanos.getOrDefault(node, 0L);
    }

    /** Sends a copy now, after the deferred copies for the same peer. */
    void send(String node, Supplier<Future<Void>> copy) {
        deferred.flush(node);
        Future<Void> stored = copy.get();
        if (toSample.remove(node)) {
            long since = ports.clock().nanoTime();
            stored.onSuccess(done -> smoothedNanos.merge(
                    node, ports.clock().nanoTime() - since, (usual, took) -> usual + (took - usual) / SMOOTHING));
        }
    }

    /** Defers a copy, unless its peer would then have too little time to replace one that stalls. */
    void defer(String node, long deadlineNanos, Runnable copy) {
        long lateAfterMillis = TimeUnit.NANOSECONDS.toMillis(SLOW_FACTOR * latencyNanos(node));
        if (ports.millisUntil(deadlineNanos) < 2 * lateAfterMillis) {
            deferred.flush(node);
            copy.run();
        } else {
            ports.listener().deferred(ReplicationListener.Kind.WRITE);
            deferred.add(node, lateAfterMillis, copy);
        }
    }

    /** Sends the deferred copies for these peers, because a quorum needs one of them after all. */
    void flushDeferred(List<String> nodes) {
        nodes.forEach(deferred::flush);
    }
}

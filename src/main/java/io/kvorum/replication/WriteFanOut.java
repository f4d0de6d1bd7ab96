package io.kvorum.replication;

import io.kvorum.quorum.Quorum;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    private static final int SLOW = 2;

    /** Each sample moves a peer's smoothed time by an eighth of the difference. */
    private static final int SMOOTHING = 8;

    private final String self;
    private final ReplicationPorts ports;
    private final DeferredCalls deferred;

    /** The peers that get a call in this turn of the event loop anyway. */
    private final List<String> called = new ArrayList<>();

    /** The peers in {@link #called} whose next copy will be timed. */
    private final List<String> untimed = new ArrayList<>();

    /** How long each peer usually takes to store a copy. */
    private final Map<String, Long> smoothedNanos = new HashMap<>();

    /** Whether a peer in {@link #called} is slow, suspected or down, in which case no copy is deferred. */
    private boolean callsAll;

    WriteFanOut(String self, int busyWrites, ReplicationPorts ports) {
        this.self = self;
        this.ports = ports;
        this.deferred = new DeferredCalls(ports.scheduler(), busyWrites);
    }

    /** Counts a write as in flight until it completes. */
    void count(Future<?> answer) {
        deferred.requestBegan();
        answer.onComplete(ended -> deferred.requestEnded());
    }

    /**
     * The replicas whose copies of a write may be deferred. With W=1 there are none, because an acknowledged write
     * would then stay on a single disk for longer.
     */
    List<String> spare(Quorum quorum) {
        if (!deferred.isBusy() || quorum.isJoint() || quorum.required() < 2 || callsAll) {
            return List.of();
        }
        List<String> spare = new ArrayList<>(quorum.replicas());
        spare.remove(self);
        spare.removeAll(called);
        while (quorum.replicas().size() - spare.size() < quorum.required()) {
            deferred.prefer(spare, 0);
            String next = spare.remove(0);
            call(next);
            if (isUnreliable(next, spare)) {
                callsAll = true;
                spare.forEach(this::call);
                return List.of();
            }
        }
        return spare;
    }

    private boolean isUnreliable(String node, List<String> others) {
        long nanos = smoothedNanos.getOrDefault(node, 0L);
        for (String other : others) {
            if (nanos > SLOW * smoothedNanos.getOrDefault(other, 0L)) {
                return true;
            }
        }
        return !ports.replicas().isUp(node) || ports.replicas().suspects(node);
    }

    private void call(String node) {
        if (called.isEmpty()) {
            ports.scheduler().after(0, () -> {
                called.clear();
                callsAll = false;
            });
        }
        called.add(node);
        untimed.add(node);
    }

    /** Sends a copy now, after the deferred copies for the same peer. */
    void send(String node, Supplier<Future<Void>> copy) {
        deferred.send(node);
        Future<Void> stored = copy.get();
        if (untimed.remove(node)) {
            long since = ports.clock().nanoTime();
            stored.onSuccess(done -> smoothedNanos.merge(
                    node, ports.clock().nanoTime() - since, (usual, took) -> usual + (took - usual) / SMOOTHING));
        }
    }

    void defer(String node, Runnable copy) {
        ports.listener().deferred(ReplicationListener.Kind.WRITE);
        deferred.add(node, copy);
    }

    /** Sends the deferred copies for these peers, because a quorum needs one of them after all. */
    void hurry(List<String> nodes) {
        nodes.forEach(deferred::send);
    }
}

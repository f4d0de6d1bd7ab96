package io.kvorum.replication;

import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The calls of one {@link ReadCoordination} to the key's replicas. Each replica is contacted at most once, in a fixed
 * order, and {@code checkedForLateness <= contacted <= order.size()} always holds.
 */
final class ReadFanOut {
    /** The read that gets the replicas' results, each within a {@link #guarded} step. */
    interface Listener {
        /** Reports the replica's record, which is null if the replica does not know the key. */
        void responded(String node, Record record);

        void failed(String node, Throwable failure);

        /** Whether nothing waits for further responses, which then only serve read repair. */
        boolean mayDeferFetch();

        /** Runs a step, and fails the read if the step throws. An exception from a callback might otherwise go unnoticed. */
        void guarded(Runnable step);
    }

    private final String key;

    /** The key's replicas in the order in which they are contacted. This node is first if it is one of them. */
    private final List<String> order;

    private final ReadCoordination.Shared shared;
    private final ReplicationPorts ports;
    private final Listener listener;

    /** The local record, set before the first call. Its digest lets peers with the same record respond without sending it. */
    private Replicas.Lookup local = Replicas.Lookup.UNKNOWN;

    /** Whether many other reads were in flight when the first replicas were contacted. Only then are fetches deferred. */
    private boolean coordinatorBusy;

    /** The number of replicas contacted so far, which are a prefix of {@link #order}. */
    private int contacted;

    /** The length of the prefix that {@link #markLate} has checked, so that no replica is found late twice. */
    private int checkedForLateness;

    /**
     * The number of contacted replicas that have neither responded nor failed, including deferred fetches. It is one
     * higher during {@link #contactRemaining}.
     */
    private int outstanding;

    ReadFanOut(String key, List<String> order, ReadCoordination.Shared shared, Listener listener) {
        this.key = key;
        this.order = order;
        this.shared = shared;
        this.ports = shared.ports();
        this.listener = listener;
    }

    /** Counts the read towards the coordinator's load until it ends, and tells other reads which replicas it will call. */
    void trackInFlight(Future<?> read, int required) {
        DeferredCalls deferred = shared.deferred();
        deferred.requestBegan();
        read.onComplete(ended -> deferred.requestEnded());
        for (int i = 0; i < Math.min(required, order.size()) && deferred.isBusy(); i++) {
            // The next reads choose their replicas before this one has looked at its local record.
            deferred.markCalled(order.get(i));
        }
    }

    void useLocal(Replicas.Lookup lookup) {
        local = lookup;
    }

    /** Notes whether the coordinator is busy. Call this just before the first replica is contacted. */
    void noteLoad() {
        coordinatorBusy = shared.deferred().isBusy();
    }

    boolean includesSelf() {
        return isSelf(order.get(0));
    }

    int replicaCount() {
        return order.size();
    }

    int contacted() {
        return contacted;
    }

    boolean hasUncontacted() {
        return contacted < order.size();
    }

    boolean hasOutstanding() {
        return outstanding > 0;
    }

    /** Reports to {@link HedgeDelay} the pending peers that were contacted since the last check, and returns them. */
    List<String> markLate(List<String> pending) {
        List<String> late = order.subList(checkedForLateness, contacted).stream()
                .filter(node -> pending.contains(node) && !isSelf(node))
                .toList();
        checkedForLateness = contacted;
        late.forEach(shared.hedgeDelay()::recordLate);
        return late;
    }

    /** Contacts the next replica, if any is left. A busy coordinator defers fetches that only serve read repair. */
    void contactNext() {
        if (!hasUncontacted()) {
            return;
        }
        String node = order.get(contacted++);
        outstanding++;
        if (local.known() && isSelf(node)) {
            listener.guarded(() -> responded(node, local.record()));
        } else if (coordinatorBusy && listener.mayDeferFetch()) {
            ports.listener().deferred(ReplicationListener.Kind.READ);
            shared.deferred().add(node, shared.hedgeDelay().delayMillis(0), () -> listener.guarded(() -> fetch(node)));
        } else {
            shared.deferred().flush(node);
            fetch(node);
        }
    }

    void contactRemaining() {
        // Count one extra call, so that an immediate response is not taken for the last one.
        outstanding++;
        while (hasUncontacted()) {
            contactNext();
        }
        outstanding--;
    }

    private void fetch(String node) {
        // The call gets the peer timeout, because a client's short deadline says nothing about the peer's health.
        long startNanos = ports.clock().nanoTime();
        long callDeadlineNanos =
                startNanos + TimeUnit.MILLISECONDS.toNanos(shared.settings().peerTimeoutMillis());
        ports.replicas()
                .fetch(node, key, local.held(), callDeadlineNanos)
                .onComplete(
                        record -> listener.guarded(() -> {
                            if (!isSelf(node)) {
                                shared.hedgeDelay()
                                        .responded(node, ports.clock().nanoTime() - startNanos);
                            }
                            responded(node, record);
                        }),
                        failure -> listener.guarded(() -> failed(node, failure)));
    }

    private void responded(String node, Record record) {
        outstanding--;
        listener.responded(node, record);
    }

    private void failed(String node, Throwable failure) {
        outstanding--;
        listener.failed(node, failure);
    }

    private boolean isSelf(String node) {
        return node.equals(shared.settings().self());
    }
}

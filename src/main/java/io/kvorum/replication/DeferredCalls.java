package io.kvorum.replication;

import io.kvorum.port.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Per-replica queues of work that no quorum needs: fetches that only serve read repair, or copies of writes beyond W. A
 * call costs as much as dozens of the items in it, so a busy coordinator lets such items wait for its next call to
 * their replica. New requests prefer a replica that gets a call anyway, and then the one with the most waiting items.
 * Confined to one event loop.
 */
final class DeferredCalls {
    /** How long items wait for a call, unless responses take longer than that. */
    static final long MIN_WAIT_MILLIS = 10;

    /** The wait counts against the peer timeout, and may take this fraction of it. */
    private static final int TIMEOUT_DIVISOR = 10;

    private final Scheduler scheduler;
    private final int busyThreshold;
    private final long maxWaitMillis;

    /** The deferred items by replica. Each entry has at least one item and a running timer. */
    private final Map<String, Waiting> waiting = new HashMap<>();

    /** The replicas that get a call in this turn of the event loop. */
    private final Set<String> called = new HashSet<>();

    /** The number of client requests in flight. */
    private int requests;

    /**
     * The items that wait for one replica.
     *
     * @param timer sends the items if no other call has taken them along
     */
    private record Waiting(List<Runnable> items, Scheduler.Cancellable timer) {}

    /**
     * Creates empty queues.
     *
     * @param busyThreshold the number of requests in flight from which the coordinator counts as busy. With fewer, the next call
     *     may be far off
     */
    DeferredCalls(Scheduler scheduler, int busyThreshold, long peerTimeoutMillis) {
        this.scheduler = scheduler;
        this.busyThreshold = busyThreshold;
        this.maxWaitMillis = peerTimeoutMillis / TIMEOUT_DIVISOR;
    }

    /** Counts a request until {@link #requestEnded}. */
    void requestBegan() {
        requests++;
    }

    void requestEnded() {
        requests--;
    }

    boolean isBusy() {
        return requests >= busyThreshold;
    }

    /**
     * Queues an item. Callers send their next requests when they get responses, so slow responses mean rare calls.
     *
     * @param lateAfterMillis after how long a response from the node counts as late
     */
    void add(String node, long lateAfterMillis, Runnable item) {
        long millis = Math.max(MIN_WAIT_MILLIS, Math.min(maxWaitMillis, lateAfterMillis));
        waiting.computeIfAbsent(
                        node, first -> new Waiting(new ArrayList<>(), scheduler.after(millis, () -> flush(first))))
                .items()
                .add(item);
    }

    /** Sends the items that wait for a node. Call this whenever anything else is sent to that node. */
    void flush(String node) {
        Waiting due = waiting.remove(node);
        if (due != null) {
            due.timer().cancel();
            due.items().forEach(Runnable::run);
        }
    }

    /** Records that a node gets a call in this turn of the event loop. Returns false if it was already marked. */
    boolean markCalled(String node) {
        if (called.isEmpty()) {
            scheduler.after(0, called::clear);
        }
        return called.add(node);
    }

    boolean isCalled(String node) {
        return called.contains(node);
    }

    /** Among the nodes at or after index {@code place}, moves the one that is cheapest to call to that index. */
    void prefer(List<String> nodes, int place) {
        int best = place;
        for (int i = place + 1; i < nodes.size(); i++) {
            best = priority(nodes.get(i)) > priority(nodes.get(best)) ? i : best;
        }
        if (best != place) {
            nodes.add(place, nodes.remove(best));
        }
    }

    /** Ranks a node by how many deferred items a call would carry. A node that is called anyway ranks highest. */
    private int priority(String node) {
        if (isCalled(node)) {
            return Integer.MAX_VALUE;
        }
        Waiting ofNode = waiting.get(node);
        return ofNode == null ? 0 : ofNode.items().size();
    }
}

package io.kvorum.replication;

import io.kvorum.port.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Per-replica queues of work that no quorum needs: fetches that only serve read repair, or copies of writes beyond W. A
 * call costs as much as dozens of the items in it, so a busy coordinator lets such items wait for its next call to
 * their replica. New requests prefer the replica with the most waiting items, so that one call serves both purposes.
 * Confined to one event loop.
 */
final class DeferredCalls {
    static final long LONGEST_MILLIS = 10;

    private final Scheduler scheduler;
    private final int busy;
    private final Map<String, Waiting> waiting = new HashMap<>();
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
     * @param busy the number of requests in flight from which the coordinator counts as busy. With fewer, the next call
     *     may be far off
     */
    DeferredCalls(Scheduler scheduler, int busy) {
        this.scheduler = scheduler;
        this.busy = busy;
    }

    /** Counts a request until {@link #requestEnded}. */
    void requestBegan() {
        requests++;
    }

    void requestEnded() {
        requests--;
    }

    boolean isBusy() {
        return requests >= busy;
    }

    void add(String node, Runnable item) {
        waiting.computeIfAbsent(
                        node,
                        first -> new Waiting(new ArrayList<>(), scheduler.after(LONGEST_MILLIS, () -> send(first))))
                .items()
                .add(item);
    }

    /** Sends the items that wait for a node. Call this whenever anything else is sent to that node. */
    void send(String node) {
        Waiting due = waiting.remove(node);
        if (due != null) {
            due.timer().cancel();
            due.items().forEach(Runnable::run);
        }
    }

    /** Among the nodes at or after index {@code place}, moves the node with the most waiting items to that index. */
    void prefer(List<String> nodes, int place) {
        int best = place;
        for (int i = place + 1; i < nodes.size() && !waiting.isEmpty(); i++) {
            best = count(nodes.get(i)) > count(nodes.get(best)) ? i : best;
        }
        if (best != place) {
            nodes.add(place, nodes.remove(best));
        }
    }

    private int count(String node) {
        Waiting ofNode = waiting.get(node);
        return ofNode == null ? 0 : ofNode.items().size();
    }
}

package io.kvorum.replication;

import io.kvorum.port.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets what no quorum needs wait for the next call to its replica, while the coordinator is busy: the fetches that only serve read repair,
 * or the copies of writes beyond W. A call costs as much as dozens of its items. New requests ask that replica first for which most items
 * wait, so one call serves both. Used on one loop.
 */
final class DeferredCalls {
    static final long LONGEST_MILLIS = 10;

    private final Scheduler scheduler;
    private final int busy;
    private final Map<String, Waiting> waiting = new HashMap<>();
    private int requests;

    /** @param timer sends the items if no other call has taken them along */
    private record Waiting(List<Runnable> items, Scheduler.Cancellable timer) {}

    /** @param busy with fewer requests under way, the next call may be far off */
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

    /** Sends the items that wait for a node. To be called with every other item for it. */
    void send(String node) {
        Waiting due = waiting.remove(node);
        if (due != null) {
            due.timer().cancel();
            due.items().forEach(Runnable::run);
        }
    }

    /** Moves the node for which most items wait to this place of the list, from among those at or behind it. */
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

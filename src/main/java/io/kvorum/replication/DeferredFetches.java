package io.kvorum.replication;

import io.kvorum.port.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets the fetches that only serve read repair wait for the next call to their replica, while the coordinator is busy. A call costs as much
 * as dozens of its fetches. New reads ask that replica first for which most fetches wait, so one call serves both. Used on one loop.
 */
final class DeferredFetches {
    /** With fewer reads under way, the next call may be far off. */
    static final int BUSY_READS = 4;

    static final long LONGEST_MILLIS = 10;

    private final Scheduler scheduler;
    private final Map<String, Waiting> waiting = new HashMap<>();
    private int reads;

    /** @param timer sends the fetches if no other call has taken them along */
    private record Waiting(List<Runnable> fetches, Scheduler.Cancellable timer) {}

    DeferredFetches(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Counts a read until {@link #readEnded}. */
    void readBegan() {
        reads++;
    }

    void readEnded() {
        reads--;
    }

    boolean isBusy() {
        return reads >= BUSY_READS;
    }

    void add(String node, Runnable fetch) {
        waiting.computeIfAbsent(
                        node,
                        first -> new Waiting(new ArrayList<>(), scheduler.after(LONGEST_MILLIS, () -> send(first))))
                .fetches()
                .add(fetch);
    }

    /** Sends the fetches that wait for a node. To be called with every other fetch from it. */
    void send(String node) {
        Waiting due = waiting.remove(node);
        if (due != null) {
            due.timer().cancel();
            due.fetches().forEach(Runnable::run);
        }
    }

    /** Moves the node for which most fetches wait to this place of the list, from among those at or behind it. */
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
        return ofNode == null ? 0 : ofNode.fetches().size();
    }
}

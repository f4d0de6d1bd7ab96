package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;

/**
 * Starts the reads of dirty keys, a bounded number at a time. Views are served round-robin, so the initial reads of a
 * large prefix do not delay the events of other views.
 */
final class ReadScheduler {
    private static final int MAX_RUNNING = 128;

    private final Scheduler scheduler;
    private final Map<View, Queue<DirtyKey>> waiting = new LinkedHashMap<>();
    private int running;
    private boolean scheduled;

    ReadScheduler(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Queues the key's read for its view's turn. */
    void add(View view, DirtyKey key) {
        waiting.computeIfAbsent(view, first -> new ArrayDeque<>()).add(key);
        beginSoon();
    }

    /** Drops the queued reads of a closed view. */
    void forget(View view) {
        waiting.remove(view);
    }

    /** Notes that a read started by {@link DirtyKey#begin} has ended. */
    void ended() {
        running--;
        beginSoon();
    }

    /**
     * Starts reads soon rather than immediately, because the other members' notices of the same write usually arrive in
     * this turn of the event loop.
     */
    private void beginSoon() {
        if (!scheduled && running < MAX_RUNNING && !waiting.isEmpty()) {
            scheduled = true;
            scheduler.soon(this::begin);
        }
    }

    private void begin() {
        // The count is fixed up front, so that reads that end immediately cannot prolong this turn of the event loop.
        for (int room = MAX_RUNNING - running; room > 0 && !waiting.isEmpty(); room--) {
            running++;
            if (!next().begin()) {
                running--;
            }
        }
        scheduled = false;
        beginSoon();
    }

    private DirtyKey next() {
        Iterator<Map.Entry<View, Queue<DirtyKey>>> views = waiting.entrySet().iterator();
        Map.Entry<View, Queue<DirtyKey>> first = views.next();
        View view = first.getKey();
        Queue<DirtyKey> keys = first.getValue();
        views.remove();
        DirtyKey key = keys.remove();
        if (!keys.isEmpty()) {
            waiting.put(view, keys);
        }
        return key;
    }
}

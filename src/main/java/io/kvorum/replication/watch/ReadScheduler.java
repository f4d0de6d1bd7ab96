package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;

/**
 * Begins the reads of dirty keys, a bounded number at a time. Views take turns, so the first reads of a large prefix hold up no other
 * view's events.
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

    /** Lets the key begin its read in its view's turn. */
    void add(View view, DirtyKey key) {
        waiting.computeIfAbsent(view, first -> new ArrayDeque<>()).add(key);
        beginSoon();
    }

    /** Drops the reads that a closed view still waits for. */
    void forget(View view) {
        waiting.remove(view);
    }

    /** A read that {@link DirtyKey#begin} began has ended. */
    void ended() {
        running--;
        beginSoon();
    }

    /** Not at once: the other members' notices of the same write mostly arrive in this turn of the loop. */
    private void beginSoon() {
        if (!scheduled && running < MAX_RUNNING && !waiting.isEmpty()) {
            scheduled = true;
            scheduler.soon(this::begin);
        }
    }

    private void begin() {
        // Reads that end at once must not keep this turn of the loop going.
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

package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * Starts the reads of dirty keys, a bounded number at a time. Views are served round-robin, so the initial reads of a
 * large prefix do not delay the events of other views.
 */
final class ReadScheduler {
    private static final int MAX_RUNNING = 128;

    private final Scheduler scheduler;
    private final Map<View, Queue<BooleanSupplier>> waiting = new LinkedHashMap<>();
    private int running;
    private boolean scheduled;

    ReadScheduler(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Queues a read for its view's turn.
     *
     * @param begin begins the read if it is still due, and returns whether it did
     */
    void add(View view, BooleanSupplier begin) {
        waiting.computeIfAbsent(view, first -> new ArrayDeque<>()).add(begin);
        beginSoon();
    }

    /** Runs the task once all reads that the view has queued so far have begun. */
    void afterQueued(View view, Runnable task) {
        add(view, () -> {
            task.run();
            return false;
        });
    }

    /** Drops the queued reads of a closed view. */
    void forget(View view) {
        waiting.remove(view);
    }

    /** Notes that a read has ended. */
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
            if (!next().getAsBoolean()) {
                running--;
            }
        }
        scheduled = false;
        beginSoon();
    }

    private BooleanSupplier next() {
        Iterator<Map.Entry<View, Queue<BooleanSupplier>>> views =
                waiting.entrySet().iterator();
        Map.Entry<View, Queue<BooleanSupplier>> first = views.next();
        View view = first.getKey();
        Queue<BooleanSupplier> reads = first.getValue();
        views.remove();
        BooleanSupplier read = reads.remove();
        if (!reads.isEmpty()) {
            waiting.put(view, reads);
        }
        return read;
    }
}

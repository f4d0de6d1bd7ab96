package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The long polls that wait at a member for a change in its journal. Used on the storage loop. */
final class WaitingPolls {
    private final Scheduler scheduler;
    /** At most one poll for each calling node. A poll is removed as soon as it is woken, or its wait has elapsed. */
    private final Map<String, Promise<Void>> waiting = new HashMap<>();

    WaitingPolls(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Completes when the node is woken, or the time has elapsed. Wakes the node's earlier poll, if that still waits. */
    Future<Void> await(String node, long waitMillis) {
        wake(node);
        Promise<Void> woken = Promise.promise();
        waiting.put(node, woken);
        Scheduler.Cancellable alarm = scheduler.after(waitMillis, () -> {
            waiting.remove(node, woken);
            woken.tryComplete();
        });
        return woken.future().onComplete(done -> alarm.cancel());
    }

    /**
     * Wakes a node's poll soon rather than immediately: the store is in the middle of a change, and the rest of its
     * group commit can go along.
     */
    void wake(String node) {
        Promise<Void> woken = waiting.remove(node);
        if (woken != null) {
            scheduler.soon(woken::tryComplete);
        }
    }

    void wakeAll() {
        List.copyOf(waiting.keySet()).forEach(this::wake);
    }
}

package io.kvorum.gateway;

import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StorageMessages;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Holds up a background batch while this node's compaction lags. Its sender then slows down before the node has to refuse
 * the writes of applications. Used on one event loop.
 */
final class CompactionWait {
    private static final long PAUSE_MILLIS = 250;

    /** Two seconds in all, so that the batch does not time out. */
    private static final int MAX_PAUSES = 8;

    private final NodeBus bus;
    private final Scheduler scheduler;
    private final Promise<Void> over = Promise.promise();

    private CompactionWait(NodeBus bus, Scheduler scheduler) {
        this.bus = bus;
        this.scheduler = scheduler;
    }

    /** Completes when the batch may start. Never fails. */
    static Future<Void> begin(NodeBus bus, Scheduler scheduler) {
        CompactionWait wait = new CompactionWait(bus, scheduler);
        wait.check(0);
        return wait.over.future();
    }

    private void check(int pauses) {
        bus.ask(new StorageMessages.IsLagging(), PAUSE_MILLIS).onComplete(lagging -> {
            if (lagging.succeeded() && lagging.result() && pauses < MAX_PAUSES) {
                scheduler.after(PAUSE_MILLIS, () -> check(pauses + 1));
            } else {
                over.complete();
            }
        });
    }
}

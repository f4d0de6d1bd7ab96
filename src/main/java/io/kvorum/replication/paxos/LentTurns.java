package io.kvorum.replication.paxos;

import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.Map;

/**
 * Serves nodes of 0.4.0 and 0.5.0 during an upgrade. They give their writes no id, so a competing round can make the
 * outcome unknown. Instead they ask the key's home to hold back its own rounds, which this class does until their
 * proposal has arrived. Used on the coordinator's loop.
 */
final class LentTurns {
    /** Long enough for a round on a busy disk. A limit is needed because the other node may freeze, or give up. */
    private static final long MAX_MILLIS = 1_000;

    private final KeyQueues queues;
    private final Scheduler scheduler;
    private final Map<String, Promise<Void>> loans = new HashMap<>();

    LentTurns(KeyQueues queues, Scheduler scheduler) {
        this.queues = queues;
        this.scheduler = scheduler;
    }

    /** Completes when the other node may run its round; fails as {@link KeyQueues#inTurn} does. */
    Future<Void> lend(String key, long deadlineNanos) {
        Promise<Void> lent = Promise.promise();
        KeyQueues.Work<Void> wait = chosen -> {
            Promise<Void> returned = Promise.promise();
            loans.put(key, returned);
            Scheduler.Cancellable limit = scheduler.after(MAX_MILLIS, () -> takeBack(key));
            lent.complete();
            return returned.future().andThen(ended -> limit.cancel());
        };
        queues.inTurn(key, deadlineNanos, wait).onFailure(lent::tryFail);
        return lent.future();
    }

    /** Lets this node's rounds of the key go on, if they were held back. */
    void takeBack(String key) {
        if (loans.containsKey(key)) {
            loans.remove(key).complete();
        }
    }
}

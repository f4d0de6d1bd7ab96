package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Supplier;

/** Lets the requests of one key take turns, because rounds that cross refuse each other. Used on the coordinator's loop. */
public final class KeyQueues {
    private final ReplicationPorts ports;
    /** Who waits, for each key of which a request has its turn. */
    private final Map<String, Queue<Promise<Void>>> waiting = new HashMap<>();

    /** The keys whose turn another node has, and what ends that if its round never writes. */
    private final Map<String, Scheduler.Cancellable> lent = new HashMap<>();

    public KeyQueues(ReplicationPorts ports) {
        this.ports = ports;
    }

    /** Does the work when the key's earlier requests have ended; fails with OVERLOADED when that leaves too little time. */
    <T> Future<T> inTurn(String key, long deadlineNanos, Supplier<Future<T>> work) {
        return turn(key, deadlineNanos)
                .compose(come -> Coordinator.guarded(work).onComplete(ended -> leave(key)));
    }

    /** Gives another node the key's turn for so long at the most, unless somebody has it; says whether it did. */
    boolean lend(String key, long millis) {
        boolean free = waiting.putIfAbsent(key, new ArrayDeque<>(0)) == null;
        if (free) {
            lent.put(key, ports.scheduler().after(millis, () -> takeBack(key)));
        }
        return free;
    }

    /** Ends the turn that another node has, if one has. */
    void takeBack(String key) {
        Scheduler.Cancellable end = lent.remove(key);
        if (end != null) {
            end.cancel();
            leave(key);
        }
    }

    private Future<Void> turn(String key, long deadlineNanos) {
        Queue<Promise<Void>> queue = waiting.putIfAbsent(key, new ArrayDeque<>(0));
        if (queue == null) {
            return Future.succeededFuture();
        }
        Promise<Void> turn = Promise.promise();
        queue.add(turn);
        // In a long queue every round would begin at its last moment, and end with an unknown outcome.
        Scheduler.Cancellable alarm = ports.scheduler().after(ports.millisUntil(deadlineNanos) * 3 / 4, () -> {
            queue.remove(turn);
            turn.tryFail(new KvorumException(
                    FailureCode.OVERLOADED,
                    "Earlier requests of this key took too long, and they go one at a time; try again later"));
        });
        return turn.future().onSuccess(come -> alarm.cancel());
    }

    private void leave(String key) {
        if (waiting.get(key).isEmpty()) {
            waiting.remove(key);
        } else {
            // Thousands may wait and each fail at once, which no stack would hold.
            ports.scheduler().soon(() -> next(key));
        }
    }

    private void next(String key) {
        Promise<Void> turn = waiting.get(key).poll();
        if (turn == null) {
            waiting.remove(key);
        } else {
            turn.complete();
        }
    }
}

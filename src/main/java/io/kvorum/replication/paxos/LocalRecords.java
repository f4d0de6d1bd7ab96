package io.kvorum.replication.paxos;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.version.HybridClock;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Function;

/**
 * Reads this node's own record of a key before a proposer begins. Every vote brings a record of about that size, so
 * requests for large records wait for memory, as plain reads do. Used on the coordinator's loop.
 */
record LocalRecords(ReplicationPorts ports, HybridClock ballots, LargeReads largeReads) {
    /** Runs the work when there is memory for it. The state that it gets is only a guess, and empty for a large record. */
    <T> Future<T> withState(String key, long deadlineNanos, Function<Versioned, Future<T>> work) {
        return ports.replicas()
                .lookup(key, Record.SMALL_BYTES, false, deadlineNanos)
                .otherwise(Replicas.Lookup.UNKNOWN)
                .compose(look -> {
                    Versioned own = look.record() == null
                            ? Versioned.empty()
                            : look.record().versioned();
                    ballots.observe(own.latest());
                    return look.omittedBytes() == 0
                            ? work.apply(own)
                            : awaitMemory(look.omittedBytes(), deadlineNanos)
                                    .compose(taken -> Coordinator.guarded(() -> work.apply(own))
                                            .onComplete(ended -> largeReads.release(taken)));
                });
    }

    private Future<Long> awaitMemory(long lineBytes, long deadlineNanos) {
        LargeReads.Ticket turn = largeReads.enqueue(lineBytes);
        Promise<Long> taken = Promise.promise();
        Scheduler.Cancellable alarm = ports.scheduler().after(ports.millisUntil(deadlineNanos), () -> {
            largeReads.cancel(turn);
            taken.fail(LargeReads.timeoutFailure(lineBytes));
        });
        turn.admitted().onSuccess(bytes -> {
            alarm.cancel();
            ports.scheduler().soon(() -> taken.complete(bytes));
        });
        return taken.future();
    }
}

package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;

/** Lets pages of lists begin only while there is memory for them, in the order in which they were asked for. Used on one loop. */
final class PageTurns {
    /** Pages may take a quarter of what reads of large records may take, for such reads are a part of them. */
    private static final int PART_OF_READS = 4;

    private final ReplicationPorts ports;
    private final LargeReads pages;

    PageTurns(ReplicationSettings settings, ReplicationPorts ports) {
        this.ports = ports;
        this.pages = new LargeReads(() -> settings.readBytes().getAsLong() / PART_OF_READS);
    }

    /**
     * Does the work when its turn has come.
     *
     * @param bytes that its page may have
     * @return fails with OVERLOADED when the deadline comes first
     */
    <T> Future<T> take(long bytes, long deadlineNanos, Supplier<Future<T>> work) {
        Promise<T> answer = Promise.promise();
        LargeReads.Turn turn = pages.enter(bytes);
        Scheduler.Cancellable alarm = turn.come().isComplete()
                ? () -> {}
                : ports.scheduler().after(ports.millisUntil(deadlineNanos), () -> {
                    pages.forget(turn);
                    answer.fail(new KvorumException(
                            FailureCode.OVERLOADED, "Timed out waiting for other list requests to free memory"));
                });
        turn.come().onSuccess(taken -> {
            alarm.cancel();
            work.get().onComplete(ended -> {
                pages.leave(taken);
                answer.handle(ended);
            });
        });
        return answer.future();
    }
}

package io.kvorum.replication.list;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;

/** A FIFO queue that admits list pages only while there is memory for them. Confined to one event loop. */
final class PageTurns {
    /** Pages may use a quarter of the memory limit for large reads, since building a page involves such reads. */
    private static final int PART_OF_READS = 4;

    private final ReplicationPorts ports;
    private final LargeReads pages;

    PageTurns(ReplicationSettings settings, ReplicationPorts ports) {
        this.ports = ports;
        this.pages = new LargeReads(() -> settings.readBytes().getAsLong() / PART_OF_READS);
    }

    /**
     * Runs the work once the page is admitted.
     *
     * @param bytes the maximum size of the page
     * @return fails with OVERLOADED if the deadline passes first
     */
    <T> Future<T> take(long bytes, long deadlineNanos, Supplier<Future<T>> work) {
        Promise<T> answer = Promise.promise();
        LargeReads.Ticket turn = pages.enqueue(bytes);
        Scheduler.Cancellable alarm = turn.admitted().isComplete()
                ? () -> {}
                : ports.scheduler().after(ports.millisUntil(deadlineNanos), () -> {
                    pages.cancel(turn);
                    answer.fail(new KvorumException(
                            FailureCode.OVERLOADED, "Timed out waiting for other list requests to free memory"));
                });
        turn.admitted().onSuccess(taken -> {
            alarm.cancel();
            work.get().onComplete(ended -> {
                pages.release(taken);
                answer.handle(ended);
            });
        });
        return answer.future();
    }
}

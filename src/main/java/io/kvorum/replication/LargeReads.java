package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * Lets reads of large records begin only while there is memory for them, in the order they came: a hundred clients that
 * read a megabyte each must not be the end of a node. Used on one loop, but for {@link #waiting}.
 */
public final class LargeReads {
    /**
     * What a read holds at most, in lengths of the record's line: the record of each replica, mostly three, with its line, where
     * they differ, and the answer.
     */
    private static final int COPIES = 8;

    private final LongSupplier limit;
    private final ArrayDeque<Turn> waiting = new ArrayDeque<>();
    private long taken;
    /** The length of the queue as scrapes of the metrics see it: the queue's own is not for other threads. */
    private volatile int shownWaiting;

    /** @param limit bytes of memory that large reads may take together at present; one alone may take more */
    public LargeReads(LongSupplier limit) {
        this.limit = limit;
    }

    /** The place of a read in the queue. */
    public static final class Turn {
        private final long bytes;
        private final Promise<Long> come = Promise.promise();

        private Turn(long bytes) {
            this.bytes = bytes;
        }

        /** Completes when the read may begin, with what it is to {@link LargeReads#leave} with. */
        public Future<Long> come() {
            return come.future();
        }
    }

    /** Takes a place at the end of the queue, for a read of a record whose line is so long. */
    public Turn enter(long lineBytes) {
        Turn last = new Turn(COPIES * lineBytes);
        waiting.add(last);
        letIn();
        return last;
    }

    /** The read gave up waiting: its turn never comes, and it holds up no other. */
    public void forget(Turn turn) {
        waiting.removeFirstOccurrence(turn);
        letIn();
    }

    /** The read holds no record any more. */
    public void leave(long bytes) {
        taken -= bytes;
        letIn();
    }

    /** Reads that wait. Callable from any thread. */
    int waiting() {
        return shownWaiting;
    }

    /** What a request hears whose turn did not come in time. */
    public static KvorumException tooLate(long lineBytes) {
        return new KvorumException(
                FailureCode.OVERLOADED,
                "Timed out waiting for enough free memory to read a record of " + lineBytes
                        + " bytes. Reduce the number of concurrent large reads, or increase the heap");
    }

    private void letIn() {
        while (!waiting.isEmpty() && (taken == 0 || taken + waiting.peek().bytes <= limit.getAsLong())) {
            Turn next = waiting.remove();
            taken += next.bytes;
            next.come.complete(next.bytes);
        }
        shownWaiting = waiting.size();
    }
}

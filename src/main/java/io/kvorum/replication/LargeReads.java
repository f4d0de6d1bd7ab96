package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * A FIFO queue that admits reads of large records only while there is memory for them. A hundred clients that each read
 * a megabyte must not exhaust a node's heap. Confined to one event loop, except for {@link #waiting}.
 */
public final class LargeReads {
    /**
     * The maximum memory that a read holds, as a multiple of the record's encoded length. If the replicas, usually
     * three, all differ, the read holds a record and its encoding for each of them, plus the response.
     */
    private static final int COPIES = 8;

    private final LongSupplier limit;
    private final ArrayDeque<Ticket> waiting = new ArrayDeque<>();

    /** The bytes that admitted reads have reserved and not yet released. */
    private long reservedBytes;
    /** The queue's length for metrics scrapes, because other threads must not touch the queue itself. */
    private volatile int publishedWaiting;

    /**
     * Creates an empty queue.
     *
     * @param limit supplies the bytes that all large reads together may currently use. A single read may exceed the
     *     limit
     */
    public LargeReads(LongSupplier limit) {
        this.limit = limit;
    }

    /** A read's place in the queue. */
    public static final class Ticket {
        private final long bytes;
        private final Promise<Long> admitted = Promise.promise();

        private Ticket(long bytes) {
            this.bytes = bytes;
        }

        /**
         * Completes when the read may begin, with the number of bytes that it must pass to {@link LargeReads#release}.
         */
        public Future<Long> admitted() {
            return admitted.future();
        }
    }

    /** Enqueues a read of a record with the given encoded length. */
    public Ticket enqueue(long lineBytes) {
        Ticket ticket = new Ticket(COPIES * lineBytes);
        waiting.add(ticket);
        admitWaiting();
        return ticket;
    }

    /** Removes a read that gave up waiting. It is never admitted, and it no longer blocks other reads. */
    public void cancel(Ticket ticket) {
        waiting.removeFirstOccurrence(ticket);
        admitWaiting();
    }

    /** Releases the memory of a read that no longer holds any record. */
    public void release(long bytes) {
        reservedBytes -= bytes;
        admitWaiting();
    }

    /** The number of waiting reads. Callable from any thread. */
    int waiting() {
        return publishedWaiting;
    }

    /** The failure of a read that was not admitted before its deadline. */
    public static KvorumException timeoutFailure(long lineBytes) {
        return new KvorumException(
                FailureCode.OVERLOADED,
                "Timed out waiting for enough free memory to read a record of " + lineBytes
                        + " bytes. Reduce the number of concurrent large reads, or increase the heap");
    }

    private void admitWaiting() {
        while (!waiting.isEmpty()
                && (reservedBytes == 0 || reservedBytes + waiting.peek().bytes <= limit.getAsLong())) {
            Ticket next = waiting.remove();
            reservedBytes += next.bytes;
            next.admitted.complete(next.bytes);
        }
        publishedWaiting = waiting.size();
    }
}

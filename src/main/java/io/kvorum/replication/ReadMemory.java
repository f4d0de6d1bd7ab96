package io.kvorum.replication;

import io.kvorum.failure.KvorumException;

/** The memory that one read of a large record waits for in {@link LargeReads}, holds, and releases at most once. */
final class ReadMemory {
    private final LargeReads largeReads;
    private final long recordBytes;
    private final LargeReads.Ticket ticket;

    /** The bytes that the read has to release: 0 while it waits, and again after {@link #release}. */
    private long reservedBytes;

    /** Joins the queue for a record with the given encoded length. */
    ReadMemory(LargeReads largeReads, long recordBytes) {
        this.largeReads = largeReads;
        this.recordBytes = recordBytes;
        this.ticket = largeReads.enqueue(recordBytes);
    }

    /** Runs the step when the memory is reserved, which may be at once. Call this exactly once. */
    void whenReserved(Runnable step) {
        ticket.admitted().onSuccess(bytes -> {
            reservedBytes = bytes;
            step.run();
        });
    }

    boolean isReserved() {
        return reservedBytes > 0;
    }

    void stopWaiting() {
        largeReads.cancel(ticket);
    }

    KvorumException timeoutFailure() {
        return LargeReads.timeoutFailure(recordBytes);
    }

    void release() {
        if (isReserved()) {
            long bytes = reservedBytes;
            reservedBytes = 0;
            largeReads.release(bytes);
        }
    }
}

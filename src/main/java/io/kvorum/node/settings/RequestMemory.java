package io.kvorum.node.settings;

import java.util.function.LongSupplier;

/**
 * How much of the heap requests may take: what the records, and the writes that wait for the disk, leave of it. A node full of
 * these must not end because many clients send or read large values at once. Callable from any thread.
 */
public final class RequestMemory {
    /** The collector needs the rest to work. */
    private static final int PERCENT_OF_HEAP = 90;
    /** Bodies, large reads, and what comes to wait for the disk meanwhile. */
    private static final int USES = 3;

    private static final int MAX_PART_OF_HEAP = 4;

    /** G1 gives a large array whole regions of the heap, which may be twice what it needs. */
    private static final int WASTE = 2;

    private final long heap;
    private volatile LongSupplier taken = () -> 0;

    /** @param heap bytes that the JVM may take */
    public RequestMemory(long heap) {
        this.heap = heap;
    }

    /**
     * Sets where the storage's use of memory is read.
     *
     * @param bytes that all records and the writes that wait for the disk take; callable from any thread
     */
    public void watch(LongSupplier bytes) {
        taken = bytes;
    }

    /** Bytes that bodies of requests and answers may have together. */
    public long bodyBytes() {
        return share() / WASTE;
    }

    /** Bytes that reads of large records may take together. */
    public long readBytes() {
        return share();
    }

    private long share() {
        long left = heap / 100 * PERCENT_OF_HEAP - taken.getAsLong();
        return Math.max(0, Math.min(heap / MAX_PART_OF_HEAP, left / USES));
    }
}

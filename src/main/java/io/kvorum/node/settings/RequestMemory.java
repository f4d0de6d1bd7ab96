package io.kvorum.node.settings;

import java.util.function.LongSupplier;

/**
 * The heap budget for requests, which is a share of what records and pending writes leave free. It keeps a full node
 * from running out of memory when many clients send or read large values at once. Callable from any thread.
 */
public final class RequestMemory {
    /** The garbage collector needs the rest of the heap. */
    private static final int PERCENT_OF_HEAP = 90;
    /** The free heap is divided among three uses: bodies, large reads, and new writes that wait for the disk. */
    private static final int USES = 3;

    private static final int MAX_PART_OF_HEAP = 4;

    /** G1 allocates whole regions to a large array, which may be twice what the array needs. */
    private static final int WASTE = 2;

    private final long heap;
    private volatile LongSupplier taken = () -> 0;

    /** Creates a budget for a heap of this many bytes. */
    public RequestMemory(long heap) {
        this.heap = heap;
    }

    /**
     * Sets the source of the storage's memory use.
     *
     * @param bytes gives the heap used by records and by writes that wait for the disk; must be callable from any
     *     thread
     */
    public void watch(LongSupplier bytes) {
        taken = bytes;
    }

    /** Returns the limit on the total size of request and response bodies. */
    public long bodyBytes() {
        return share() / WASTE;
    }

    /** Returns the limit on the total size of large records that are being read. */
    public long readBytes() {
        return share();
    }

    private long share() {
        long left = heap / 100 * PERCENT_OF_HEAP - taken.getAsLong();
        return Math.max(0, Math.min(heap / MAX_PART_OF_HEAP, left / USES));
    }
}

package io.kvorum.storage.table;

import io.kvorum.port.Heap;

/**
 * The memory limits of a store.
 *
 * @param recordBytes the heap limit for records. At the limit, writes that are larger than what they replace are
 *     refused
 * @param queueBytes the memory guaranteed to writes that wait for the disk. They may also use what the records leave
 *     free
 * @param regionBytes the region size, if the heap allocates whole regions to large objects as G1 does; otherwise 0
 * @param offHeapBytes the off-heap memory that small records may use once they have filled their share of the heap
 * @param slabBytes the size of a slab of small records, unless the region size decides it. The simulation has few
 *     records, and lowers it
 * @param heapShareBytes what {@code recordBytes} would be if no setting had lowered it. Renewals and conditional deletes
 *     add metadata, and must work in a store that is far beyond a new setting
 * @param heap lowers the limit while it is nearly full
 */
public record MemorySettings(
        long recordBytes,
        long queueBytes,
        int regionBytes,
        long offHeapBytes,
        int slabBytes,
        long heapShareBytes,
        Heap heap) {
    private static final long ARRAY_HEADER = 16;

    public MemorySettings {
        if (recordBytes < 1) {
            throw new IllegalArgumentException("recordBytes must be at least 1");
        }
        if (queueBytes < 0 || regionBytes < 0 || offHeapBytes < 0) {
            throw new IllegalArgumentException("queueBytes, regionBytes and offHeapBytes must not be negative");
        }
    }

    /** Creates settings for records that may use their whole share of the heap. */
    public MemorySettings(long recordBytes, long queueBytes, int regionBytes, long offHeapBytes, int slabBytes) {
        this(recordBytes, queueBytes, regionBytes, offHeapBytes, slabBytes, recordBytes, Heap.UNWATCHED);
    }

    /** Creates settings with the default slab size. */
    public MemorySettings(long recordBytes, long queueBytes, int regionBytes, long offHeapBytes) {
        this(recordBytes, queueBytes, regionBytes, offHeapBytes, Slabs.USUAL);
    }

    /** Creates settings for a store that keeps all its records on the heap. */
    public MemorySettings(long recordBytes, long queueBytes, int regionBytes) {
        this(recordBytes, queueBytes, regionBytes, 0);
    }

    /**
     * Returns these settings with at most this much memory for records, on and off the heap. The queue shrinks too,
     * because the writes that it holds when the limit is reached go beyond it.
     */
    public MemorySettings limitedTo(long bytes) {
        long onHeap = Math.min(recordBytes, bytes);
        return new MemorySettings(
                onHeap,
                Math.min(queueBytes, bytes / 4),
                regionBytes,
                Math.min(offHeapBytes, bytes - onHeap),
                slabBytes,
                heapShareBytes,
                heap);
    }

    /** Returns these settings for a store that shares this heap with an application. */
    public MemorySettings sharing(Heap shared) {
        return new MemorySettings(
                recordBytes, queueBytes, regionBytes, offHeapBytes, slabBytes, heapShareBytes, shared);
    }

    /**
     * Returns n, such that gaps may grow to 1/n of the space of small records. Fewer gaps cost more copying, which pays
     * when memory is so scarce that records are also kept off the heap.
     */
    int gapPart() {
        return offHeapBytes == 0 ? 4 : 16;
    }

    /**
     * Returns by how much records may exceed their limit, which happens when a restart brings removed records back, or
     * when their metadata grows.
     */
    public long excessBytes() {
        return recordBytes / 6;
    }

    /**
     * Returns how many bytes of records fit in the store, given the counter's mix of large and small ones. Only small
     * records can use off-heap memory.
     */
    public long capacityFor(PrefixCounter counter) {
        long large = counter.largeBytes();
        double largeShare = large == 0 ? 0 : (double) large / Math.max(large, counter.bytes());
        return Math.round(1 / (largeShare / recordBytes + (1 - largeShare) / ((double) recordBytes + offHeapBytes)));
    }

    /**
     * Returns what a packed record of this length counts against the limit, including a small record's share of the
     * gaps.
     */
    long claimedBytes(int length) {
        return length > Slabs.LARGE ? heapBytes(length) : heapBytes(length) * gapPart() / (gapPart() - 1);
    }

    /**
     * Returns the heap that a byte array of this length really costs. Arrays that fit in a region divide it among them,
     * and a larger array takes whole regions.
     */
    public long heapBytes(int length) {
        long object = ARRAY_HEADER + length;
        if (regionBytes == 0) {
            return object;
        }
        return object <= regionBytes
                ? regionBytes / (regionBytes / object)
                : (object + regionBytes - 1) / regionBytes * regionBytes;
    }
}

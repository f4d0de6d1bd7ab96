package io.kvorum.storage.table;

/**
 * The memory use of a store's records, in bytes. Callable from any thread, except for {@link #memory} and
 * {@link #removedMemory}.
 */
public interface RecordMemory {

    /** All zeros, for a store that keeps its records on disk. */
    RecordMemory NONE = new None(0, 0, 0, false, 0, 0, 0);

    /** See {@link #NONE}. */
    record None(
            long memory,
            long usedMemory,
            long heapMemory,
            boolean hasLeftHeap,
            long memoryLimit,
            long claimedMemory,
            long removedMemory)
            implements RecordMemory {}

    /** Returns the memory of the records, the gaps between them and the key index. */
    long memory();

    /**
     * Returns what counts against {@link #memoryLimit}: {@link #claimedMemory} plus the claim of the records that fit
     * off the heap.
     */
    long usedMemory();

    /** The part of {@link #memory} that is on the heap. */
    long heapMemory();

    /** Whether any record was ever moved off the heap. */
    boolean hasLeftHeap();

    /**
     * Returns how far {@link #usedMemory} can grow if the proportion of large records stays the same. Only small
     * records can use off-heap memory. The limit is reached exactly when {@link #claimedMemory} fills the records'
     * share of the heap, so comparing the two figures shows when writes are refused.
     */
    long memoryLimit();

    /**
     * Returns the heap that the records may need, including table entries, the key index and the largest allowed share
     * of gaps.
     */
    long claimedMemory();

    /** Returns the memory that all records removed so far would need if a restart brought them back. */
    long removedMemory();
}

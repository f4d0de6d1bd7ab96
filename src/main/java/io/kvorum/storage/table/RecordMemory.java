package io.kvorum.storage.table;

/** What the records of a store take of the memory, in bytes. Callable from any thread, except {@link #memory} and {@link #removedMemory}. */
public interface RecordMemory {

    /** Of a store that keeps its records elsewhere. */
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

    /** What records take, with the gaps between them and the index of their keys. */
    long memory();

    /** What counts against {@link #memoryLimit}: {@link #claimedMemory}, and the same for the records that fit off the heap. */
    long usedMemory();

    /** The part of {@link #memory} that is on the heap. */
    long heapMemory();

    /** Whether any record ever lay off the heap. */
    boolean hasLeftHeap();

    /**
     * What {@link #usedMemory} may grow to while large records keep their share of it: only small ones can use the memory off the heap. It is
     * reached exactly when {@link #claimedMemory} fills the records' share of the heap, so that the two figures tell when writes are refused.
     */
    long memoryLimit();

    /** The heap to reckon with for the records: what they take, their keys' entries and index, and as many gaps as there may be. */
    long claimedMemory();

    /** What all records removed so far would take if they came back. */
    long removedMemory();
}

package io.kvorum.storage.table;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * The {@link Slabs} that were moved off the heap, indexed by slab number. Their direct buffers are reused instead of
 * released, because only some later garbage collection would free them. Not thread-safe.
 */
final class OffHeapSlabs {
    /** The maximum size of the length field with which a record starts. No record is shorter than this. */
    private static final int LENGTH_BYTES = 5;

    private final int slabLength;
    private final long max;
    private final ArrayDeque<ByteBuffer> spare = new ArrayDeque<>();
    private final byte[] head = new byte[LENGTH_BYTES];
    private ByteBuffer[] slabs = {};
    private int count;

    /**
     * Creates an empty pool.
     *
     * @param bytes the limit for all slabs together
     */
    OffHeapSlabs(long bytes, int slabLength) {
        this.slabLength = slabLength;
        max = bytes / slabLength;
    }

    /** Returns the total size of the maximum number of slabs. */
    long capacity() {
        return max * slabLength;
    }

    boolean hasRoom() {
        return count < max;
    }

    /** Copies a slab off the heap. */
    void add(int slab, byte[] bytes) {
        if (slab >= slabs.length) {
            slabs = Arrays.copyOf(slabs, 2 * slab);
        }
        slabs[slab] = (spare.isEmpty() ? ByteBuffer.allocateDirect(slabLength) : spare.pop()).put(0, bytes);
        count++;
    }

    void remove(int slab) {
        spare.push(slabs[slab]);
        slabs[slab] = null;
        count--;
    }

    /** Leaves all buffers to the garbage collector. */
    void discard() {
        Arrays.fill(slabs, null);
        spare.clear();
    }

    /** Returns the length of the record at this offset. */
    int length(int slab, int at) {
        slabs[slab].get(at, head);
        return new Packed(head, 0).length();
    }

    /** Returns a copy of the record at this offset. */
    Packed get(int slab, int at) {
        byte[] copy = new byte[length(slab, at)];
        slabs[slab].get(at, copy);
        return new Packed(copy, 0);
    }

    void overwrite(int slab, int at, Packed record) {
        slabs[slab].put(at, record.bytes(), record.at(), record.length());
    }
}

package io.kvorum.storage.table;

import io.kvorum.failure.Invariant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The allocator for packed records, which stores them back to back in byte arrays (slabs) of one or a few megabytes.
 * The garbage collector sees a slab as one object without references, so it never copies or marks individual records.
 *
 * <p>A record can be overwritten in place by one of the same size. A freed record leaves a gap. When gaps exceed their
 * share ({@link MemorySettings#gapPart}), the owner moves the live records out of the emptiest slab
 * ({@link #nextToMove}), which is then released. This is a log cleaner as in Rumble, Kejriwal and Ousterhout,
 * "Log-structured Memory for DRAM-based Storage", FAST 2014.
 *
 * <p>Every slab starts on the heap, where records are read without copying. When the heap is full, the owner moves the
 * oldest slabs off it ({@link #moveOffHeap}), and their records keep their locations. A location is a positive number
 * of at most {@value #LOCATION_BITS} bits, which combines a slab number and an offset.
 *
 * <p>Not thread-safe. The result of {@link #get} is valid until the next change. A large record is never overwritten,
 * so any thread to which it was handed can read it indefinitely.
 */
final class Slabs {
    static final int LOCATION_BITS = 44;

    /** A larger record gets a slab of its own, which is released with the record. */
    static final int LARGE = 32 * 1024;

    /**
     * Record sizes are rounded up to a multiple of this, so a record usually still fits in place when one of its
     * numbers grows.
     */
    private static final int GRAIN = 8;

    /** The bits of a location that hold the offset, in units of {@link #GRAIN}. */
    private static final int PLACE_BITS = 20;

    private static final int MAX_SLABS = 1 << (LOCATION_BITS - PLACE_BITS);
    static final int USUAL = 1 << 20;
    private static final int LONGEST = GRAIN << PLACE_BITS;
    /** An upper bound on the size of an array's object header. */
    private static final int HEADER = 64;

    private static final int SHORTEST = 4 * 1024;
    /** This many slabs' worth of gaps is always tolerated, because a small store is not worth cleaning. */
    private static final long SLABS_OF_GAPS = 2;

    private final MemorySettings memory;
    private final int fullLength;
    private final OffHeapSlabs offHeap;
    /** The full-length slabs on the heap that accept no more records, oldest first. */
    private final Set<Integer> movable = new LinkedHashSet<>();
    /** Indexed by slab number. Null for an unused number, and for a slab that is off the heap. */
    private byte[][] slabs = new byte[8][];
    /**
     * For each slab, the bytes ever allocated to small records ({@code used}), and those not yet freed ({@code live}).
     */
    private int[] used = new int[8];

    private int[] live = new int[8];
    private long usedInAll;
    private long liveInAll;
    private long usedOffHeap;

    /** The heap that large records use. */
    private long largeInAll;

    /** Slab numbers start at 1, so that no location is zero. */
    private int numbers = 1;

    private final ArrayDeque<Integer> freeNumbers = new ArrayDeque<>();
    /** The slab that receives new small records, or 0 if there is none yet. */
    private int open;
    /** The slab that is being cleaned, or 0 if none is. {@code victimAt} is the offset of its next record. */
    private int victim;

    private int victimAt;

    Slabs(MemorySettings memory) {
        this.memory = memory;
        fullLength = fullLength(memory);
        offHeap = new OffHeapSlabs(memory.offHeapBytes(), fullLength);
    }

    /**
     * Returns the length of a full slab. G1 never moves an array that fills a region, but copies smaller ones twice
     * before they settle.
     */
    static int fullLength(MemorySettings memory) {
        int region = memory.regionBytes();
        return (region >= USUAL && region <= LONGEST ? region : memory.slabBytes()) - HEADER;
    }

    /** Stores a copy of a record, and returns its location. */
    long add(Packed record) {
        int length = record.length();
        int room = room(length);
        boolean isLarge = length > LARGE;
        int slab = isLarge ? opened(room) : withRoomFor(room);
        int at = used[slab];
        System.arraycopy(record.bytes(), record.at(), slabs[slab], at, length);
        if (isLarge) {
            largeInAll += memory.heapBytes(room);
        } else {
            used[slab] += room;
            live[slab] += room;
            usedInAll += room;
            liveInAll += room;
        }
        return location(slab, at);
    }

    /** Overwrites the record at a location if the new record needs the same space, and returns whether it did. */
    boolean replace(long location, Packed record) {
        int length = record.length();
        if (length > LARGE || room(length) != room(length(location))) {
            return false;
        }
        byte[] bytes = slabs[slab(location)];
        if (bytes == null) {
            offHeap.overwrite(slab(location), place(location), record);
        } else {
            System.arraycopy(record.bytes(), record.at(), bytes, place(location), length);
        }
        return true;
    }

    private static int room(int length) {
        return (length + GRAIN - 1) & -GRAIN;
    }

    private int withRoomFor(int room) {
        if (open == 0 || slabs[open].length - used[open] < room) {
            int full = open;
            // Double the total size with each new slab, so that a small store uses little memory.
            long more = Math.min(fullLength, Math.max(SHORTEST, usedInAll));
            open = opened((int) Math.max(more, room));
            if (full != 0 && live[full] == 0) {
                release(full);
            } else if (full != 0 && slabs[full].length == fullLength) {
                movable.add(full);
            }
        }
        return open;
    }

    private int opened(int length) {
        int number = freeNumbers.isEmpty() ? numbers++ : freeNumbers.pop();
        Invariant.check(number < MAX_SLABS, "a slab number within the limit", () -> "slab " + number);
        if (number == slabs.length) {
            slabs = Arrays.copyOf(slabs, 2 * number);
            used = Arrays.copyOf(used, 2 * number);
            live = Arrays.copyOf(live, 2 * number);
        }
        slabs[number] = new byte[length];
        return number;
    }

    /** Returns the record at a location, which must not have been freed. */
    Packed get(long location) {
        byte[] bytes = slabs[slab(location)];
        return bytes == null ? offHeap.get(slab(location), place(location)) : new Packed(bytes, place(location));
    }

    private int length(long location) {
        return slabs[slab(location)] == null
                ? offHeap.length(slab(location), place(location))
                : get(location).length();
    }

    /** Moves the oldest movable slab off the heap. Returns false if there is no such slab, or no off-heap capacity. */
    boolean moveOffHeap() {
        if (!offHeap.hasRoom() || movable.isEmpty()) {
            return false;
        }
        int slab = movable.iterator().next();
        offHeap.add(slab, slabs[slab]);
        movable.remove(slab);
        slabs[slab] = null;
        usedOffHeap += used[slab];
        return true;
    }

    void free(long location) {
        int slab = slab(location);
        int length = length(location);
        int room = room(length);
        if (length > LARGE) {
            largeInAll -= memory.heapBytes(room);
            release(slab);
            return;
        }
        live[slab] -= room;
        liveInAll -= room;
        if (live[slab] == 0 && slab != open) {
            release(slab);
        }
    }

    private void release(int slab) {
        if (slabs[slab] == null) {
            offHeap.remove(slab);
            usedOffHeap -= used[slab];
        }
        movable.remove(slab);
        usedInAll -= used[slab];
        used[slab] = 0;
        slabs[slab] = null;
        freeNumbers.push(slab);
        if (slab == victim) {
            victim = 0;
        }
    }

    /**
     * Returns the location of the next record in the slab being cleaned, or 0 if there are few gaps. If that record is
     * still live, the caller must add it again and then free the old location, and must free nothing else in between.
     */
    long nextToMove() {
        if (victim == 0) {
            long gaps = usedInAll - liveInAll;
            victim = gaps > SLABS_OF_GAPS * memory.slabBytes() + usedInAll / memory.gapPart() ? emptiest() : 0;
            victimAt = 0;
            if (victim == 0) {
                return 0;
            }
        }
        int slab = victim;
        long next = location(slab, victimAt);
        victimAt += room(length(next));
        if (victimAt == used[slab]) {
            victim = 0;
        }
        return next;
    }

    private int emptiest() {
        int emptiest = 0;
        for (int slab = 1; slab < numbers; slab++) {
            boolean hasGaps = slab != open && live[slab] < used[slab];
            // Compare the live fractions, because slabs differ in length.
            if (hasGaps && (emptiest == 0 || (long) live[slab] * used[emptiest] < (long) live[emptiest] * used[slab])) {
                emptiest = slab;
            }
        }
        return emptiest;
    }

    /** Drops all slabs for good. No location is valid afterwards. */
    void discard() {
        Arrays.fill(slabs, null);
        offHeap.discard();
    }

    /** Returns the bytes of all records and gaps, not counting space that was never allocated. */
    long used() {
        return usedInAll + largeInAll;
    }

    /** The part of {@link #used} that belongs to large records, which never leave the heap. */
    long usedByLarge() {
        return largeInAll;
    }

    /** The part of {@link #used} that is on the heap. */
    long usedOnHeap() {
        return used() - usedOffHeap;
    }

    /**
     * Returns the heap that all records may need, including gaps. Small records need none as far as they fit off the
     * heap.
     */
    long claimed() {
        return Math.max(0, claimedBySmall() - offHeapCapacity()) + largeInAll;
    }

    /** Returns the bytes that small records may need, on or off the heap, with the largest allowed share of gaps. */
    long claimedBySmall() {
        return liveInAll / (memory.gapPart() - 1) * memory.gapPart();
    }

    long offHeapCapacity() {
        return offHeap.capacity();
    }

    private static long location(int slab, int at) {
        return ((long) slab << PLACE_BITS) | at / GRAIN;
    }

    private static int slab(long location) {
        return (int) (location >>> PLACE_BITS);
    }

    private static int place(long location) {
        return ((int) location & ((1 << PLACE_BITS) - 1)) * GRAIN;
    }
}

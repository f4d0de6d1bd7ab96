package io.kvorum.storage.table;

import io.kvorum.failure.Invariant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Memory of packed records. They lie one after another in slabs of a megabyte or some. To the collector of the heap a slab is
 * one object that refers to none: it neither copies nor marks records one by one.
 *
 * <p>A record can be written over by one that takes as much. One that is freed leaves a gap. When gaps pass their share
 * ({@link MemorySettings#gapPart}), the owner moves the records of the slab that has the most of them ({@link #nextToMove}), and the slab goes. That is a log
 * cleaner as in Rumble, Kejriwal and Ousterhout, "Log-structured Memory for DRAM-based Storage", FAST 2014. One thread at a
 * time. What {@link #get} returned is valid until the next change; a large record is never written over, and can be read by
 * any thread it was handed to, for as long as it is kept.
 *
 * <p>Every slab begins on the heap, where records are read without a copy. When the heap has no room left, the owner has the oldest
 * slabs moved off it ({@link #moveOffHeap}); their records keep their locations.
 *
 * <p>A location is a positive number of at most {@value #LOCATION_BITS} bits: a slab and a place in it.
 */
final class Slabs {
    static final int LOCATION_BITS = 44;

    /** A larger record has a slab of its own, which goes with it. */
    static final int LARGE = 32 * 1024;

    /** Records take multiples of so many bytes: a number in them that grew by a digit mostly still fits. */
    private static final int GRAIN = 8;

    /** Of the number of grains before a record. */
    private static final int PLACE_BITS = 20;

    private static final int MAX_SLABS = 1 << (LOCATION_BITS - PLACE_BITS);
    static final int USUAL = 1 << 20;
    private static final int LONGEST = GRAIN << PLACE_BITS;
    /** More than the header of an array. */
    private static final int HEADER = 64;

    private static final int SHORTEST = 4 * 1024;
    /** So many slabs may be gaps in any case: a small store is not worth the work. */
    private static final long SLABS_OF_GAPS = 2;

    private final MemorySettings memory;
    private final int fullLength;
    private final OffHeapSlabs offHeap;
    /** The slabs on the heap that have the full length and take no more records, oldest first. */
    private final Set<Integer> movable = new LinkedHashSet<>();
    /** Null for a number that is free, and for a slab that is off the heap. */
    private byte[][] slabs = new byte[8][];
    /** Bytes of a slab that small records took and that they still take. */
    private int[] used = new int[8];

    private int[] live = new int[8];
    private long usedInAll;
    private long liveInAll;
    private long usedOffHeap;

    /** What the heap gives to large records. */
    private long largeInAll;

    /** No slab has the number zero, so that no location is zero. */
    private int numbers = 1;

    private final ArrayDeque<Integer> freeNumbers = new ArrayDeque<>();
    /** The slab that takes small records, 0 when there is none yet. */
    private int open;
    /** The slab whose records are being moved, 0 when there is none, and the next of them. */
    private int victim;

    private int victimAt;

    Slabs(MemorySettings memory) {
        this.memory = memory;
        fullLength = fullLength(memory);
        offHeap = new OffHeapSlabs(memory.offHeapBytes(), fullLength);
    }

    /** An array that fills a region of G1 stays where it is; others are copied twice before they may. */
    static int fullLength(MemorySettings memory) {
        int region = memory.regionBytes();
        return (region >= USUAL && region <= LONGEST ? region : memory.slabBytes()) - HEADER;
    }

    /** Takes a copy of a record; returns its location. */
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

    /** Writes a copy of a record over that at the location if it takes as much; says whether it did. */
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
            // As much again as there is, so that a small store takes little.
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

    /** The record at a location that was not freed. */
    Packed get(long location) {
        byte[] bytes = slabs[slab(location)];
        return bytes == null ? offHeap.get(slab(location), place(location)) : new Packed(bytes, place(location));
    }

    private int length(long location) {
        return slabs[slab(location)] == null
                ? offHeap.length(slab(location), place(location))
                : get(location).length();
    }

    /** Moves one slab off the heap; says whether there was one, and room for it. */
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

    /** Gives back the memory of a record. */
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
     * A location whose record must be moved, added anew and then freed here, if it was not freed before; 0 when gaps are
     * few. Nothing may be freed between this and that.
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
            // By the share that is left, for slabs differ in length.
            if (hasGaps && (emptiest == 0 || (long) live[slab] * used[emptiest] < (long) live[emptiest] * used[slab])) {
                emptiest = slab;
            }
        }
        return emptiest;
    }

    /** Bytes that all records and gaps take, without the room for records to come. */
    long used() {
        return usedInAll + largeInAll;
    }

    /** The part of {@link #used} that large records take, which never leave the heap. */
    long usedByLarge() {
        return largeInAll;
    }

    /** The part of {@link #used} that is on the heap. */
    long usedOnHeap() {
        return used() - usedOffHeap;
    }

    /** Bytes of heap that all records may need: small ones leave gaps, and need none as far as there is room off the heap. */
    long claimed() {
        return Math.max(0, claimedBySmall() - offHeapCapacity()) + largeInAll;
    }

    /** Bytes that small records may need, on the heap or off it, with as many gaps as there may be. */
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

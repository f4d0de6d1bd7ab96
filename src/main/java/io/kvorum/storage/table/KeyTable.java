package io.kvorum.storage.table;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;

/**
 * A hash table of {@link Packed} records, indexed by the key with which each record starts.
 *
 * <p>It consists of many small open-addressing tables, called parts, so no put has to rehash more than a few thousand
 * entries, however large the table is. An entry is one {@code long}: the record's location in the {@link Slabs}, and a
 * tag of bits from the key's hash. The tag avoids reading most records of other keys, each of which would be a CPU
 * cache miss. The hash is seeded, so a client that does not know the seed cannot choose keys that collide. Not
 * thread-safe.
 */
final class KeyTable {
    /** The number of parts, which are numbered from 0. */
    static final int PARTS = 1 << 12;

    private static final int FIRST_SLOTS = 4;
    private static final int TAG_BITS = Long.SIZE - Slabs.LOCATION_BITS;
    private static final long LOCATION = (1L << Slabs.LOCATION_BITS) - 1;

    /** A listener that is called before each change, while the old record is still readable. */
    interface Observer {
        /**
         * Called when a record is about to be put or removed.
         *
         * @param before the old record, or null if the key had none
         * @param after the new record, or null for a removal
         */
        void changing(int part, Packed before, Packed after);
    }

    private final Observer observer;
    private final Hasher64 hash;
    private final Slabs slabs;
    /**
     * Bytes of records to move for each byte of a new gap. To reclaim a quarter of a slab, the other three quarters
     * must be moved.
     */
    private final int moved;
    /** The slots of each part. A free slot is zero. */
    private final long[][] parts = new long[PARTS][];

    private final int[] sizes = new int[PARTS];
    private long entries;
    private int size;
    private int liveKeys;
    private long lineBytes;

    /**
     * Creates an empty table.
     *
     * @param seed the seed of the key hash
     */
    KeyTable(long seed, MemorySettings memory, Observer observer) {
        this.observer = observer;
        hash = Hashing.xxh3_64(seed);
        slabs = new Slabs(memory);
        moved = memory.gapPart();
    }

    /** Drops all entries and records for good, without telling the observer. */
    void discard() {
        Arrays.fill(parts, null);
        Arrays.fill(sizes, 0);
        slabs.discard();
    }

    /** Returns the key's record in place, or null if it has none. The result is valid until the next change. */
    Packed get(byte[] key) {
        long hashed = hash.hashBytesToLong(key);
        long[] slots = parts[part(hashed)];
        if (slots == null) {
            return null;
        }
        long entry = slots[slot(slots, tag(hashed), key, 0, key.length)];
        return entry == 0 ? null : slabs.get(entry & LOCATION);
    }

    /** Stores a copy of the record, replacing any record of the same key. */
    void put(Packed record) {
        put(record, true);
    }

    /** Stores a copy of the record unless its key is present, and returns whether it did. */
    boolean putIfAbsent(Packed record) {
        return put(record, false);
    }

    private boolean put(Packed record, boolean replace) {
        PackedReader in = record.content();
        int length = in.skip();
        long hashed = hash.hashBytesToLong(record.bytes(), in.at() - length, length);
        int part = part(hashed);
        if (parts[part] == null) {
            parts[part] = new long[FIRST_SLOTS];
            entries += FIRST_SLOTS;
        }
        long[] slots = parts[part];
        int slot = slot(slots, tag(hashed), record.bytes(), in.at() - length, in.at());
        long facts = in.number();
        long held = slots[slot];
        if (held == 0) {
            observer.changing(part, null, record);
            slots[slot] = entry(hashed, slabs.add(record));
            size++;
            // Keep the load factor at or below three quarters, so that probe sequences stay short.
            if (4 * ++sizes[part] > 3 * slots.length) {
                grow(part);
            }
        } else if (replace) {
            long location = held & LOCATION;
            Packed before = slabs.get(location);
            observer.changing(part, before, record);
            int gap = gap(before);
            count(before.facts(), -1);
            if (!slabs.replace(location, record)) {
                slots[slot] = entry(hashed, slabs.add(record));
                slabs.free(location);
                fillGaps(gap);
            }
        } else {
            return false;
        }
        count(facts, 1);
        return true;
    }

    /** Removes the key's record, if there is one. */
    void remove(byte[] key) {
        long hashed = hash.hashBytesToLong(key);
        int part = part(hashed);
        long[] slots = parts[part];
        int slot = slots == null ? -1 : slot(slots, tag(hashed), key, 0, key.length);
        if (slot < 0 || slots[slot] == 0) {
            return;
        }
        long location = slots[slot] & LOCATION;
        Packed record = slabs.get(location);
        observer.changing(part, record, null);
        int gap = gap(record);
        count(record.facts(), -1);
        size--;
        sizes[part]--;
        closeUp(slots, slot);
        slabs.free(location);
        fillGaps(gap);
    }

    /** Returns the size of the gap that freeing the record leaves. A large record has its own slab, and leaves none. */
    private static int gap(Packed record) {
        return record.length() > Slabs.LARGE ? 0 : record.length();
    }

    /**
     * Frees a slot by backward-shift deletion: later entries that a probe would no longer reach move up into the hole.
     */
    private static void closeUp(long[] slots, int slot) {
        int last = slots.length - 1;
        int free = slot;
        slots[free] = 0;
        for (int next = (free + 1) & last; slots[next] != 0; next = (next + 1) & last) {
            int fromFirst = (next - first(slots, slots[next])) & last;
            if (fromFirst >= ((next - free) & last)) {
                slots[free] = slots[next];
                slots[next] = 0;
                free = next;
            }
        }
    }

    private void count(long facts, int times) {
        liveKeys += Packed.hasValue(facts) ? times : 0;
        lineBytes += (long) times * Packed.lineLength(facts);
    }

    private void grow(int part) {
        long[] slots = parts[part];
        long[] more = new long[2 * slots.length];
        for (long entry : slots) {
            if (entry != 0) {
                more[slot(more, entry)] = entry;
            }
        }
        parts[part] = more;
        entries += slots.length;
    }

    /**
     * Does a bounded amount of slab cleaning, by moving live records out of slabs with many gaps.
     *
     * @param left the size in bytes of the gap that was just created
     */
    private void fillGaps(int left) {
        int rest = moved * left;
        while (rest > 0) {
            long location = slabs.nextToMove();
            if (location == 0) {
                return;
            }
            Packed record = slabs.get(location);
            rest -= record.length();
            long hashed = record.hashOfKey(hash);
            long[] slots = parts[part(hashed)];
            int slot = slot(slots, entry(hashed, location));
            if (slots[slot] != 0) {
                slots[slot] = entry(hashed, slabs.add(record));
                slabs.free(location);
            }
        }
    }

    /**
     * Visits all records of a part in place. The action must not put records.
     *
     * @return the number of records in the part
     */
    int forEach(int part, Consumer<Packed> action) {
        if (sizes[part] > 0) {
            for (long entry : parts[part]) {
                if (entry != 0) {
                    action.accept(slabs.get(entry & LOCATION));
                }
            }
        }
        return sizes[part];
    }

    private static int part(long hashed) {
        return (int) (hashed >>> TAG_BITS) & (PARTS - 1);
    }

    private static long tag(long hashed) {
        return hashed << Slabs.LOCATION_BITS;
    }

    private static long entry(long hashed, long location) {
        return tag(hashed) | location;
    }

    /** Returns the slot at which probing for this tag starts. */
    private static int first(long[] slots, long tag) {
        return (int) (tag >>> Slabs.LOCATION_BITS) & (slots.length - 1);
    }

    /** Returns the key's slot, or the free slot in which the key belongs. */
    private int slot(long[] slots, long tag, byte[] key, int from, int to) {
        int slot = first(slots, tag);
        while (slots[slot] != 0
                && ((slots[slot] & ~LOCATION) != tag
                        || !slabs.get(slots[slot] & LOCATION).isOf(key, from, to))) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    /** Returns the slot that holds exactly this entry, or a free slot for it. */
    private static int slot(long[] slots, long entry) {
        int slot = first(slots, entry);
        while (slots[slot] != 0 && slots[slot] != entry) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    /** Returns the number of keys, including those that have only a tombstone. */
    int size() {
        return size;
    }

    /** Returns the number of keys that hold a value. */
    int liveKeys() {
        return liveKeys;
    }

    /** Returns the total length of the records when encoded as lines. */
    long lineBytes() {
        return lineBytes;
    }

    /** Returns the bytes that the records use, including the gaps between them. */
    long recordBytes() {
        return slabs.used();
    }

    /** The part of {@link #recordBytes} that is on the heap. */
    long recordBytesOnHeap() {
        return slabs.usedOnHeap();
    }

    /** The part of {@link #recordBytes} that cannot leave the heap. */
    long largeRecordBytes() {
        return slabs.usedByLarge();
    }

    /**
     * Moves records off the heap until records and entries use at most this many bytes of heap, or no more can be
     * moved.
     *
     * @return whether any records were moved
     */
    boolean fitHeap(long bytes) {
        boolean hasMoved = false;
        while (slabs.usedOnHeap() + entries * Long.BYTES > bytes && slabs.moveOffHeap()) {
            hasMoved = true;
        }
        return hasMoved;
    }

    /** Returns the bytes of heap that the table may need: {@link Slabs#claimed} plus the slots. */
    long claimedBytes() {
        return slabs.claimed() + entries * Long.BYTES;
    }

    /** See {@link Slabs#claimedBySmall}. */
    long claimedBySmall() {
        return slabs.claimedBySmall();
    }

    long offHeapCapacity() {
        return slabs.offHeapCapacity();
    }

    /**
     * Iterates over all records. The table may change meanwhile, and the iterator may or may not show the changes.
     * Records come part by part, and consecutive puts into one part are fastest, so this order fills another table with
     * the same seed quickly.
     */
    Iterator<Packed> iterator() {
        return new Walk();
    }

    /**
     * An iterator that takes one part at a time. It copies all but the large records, because an iteration may last
     * long and must not keep whole slabs from being freed.
     */
    private final class Walk implements Iterator<Packed> {
        private int nextPart;
        private List<Packed> records = List.of();
        private int next;

        @Override
        public boolean hasNext() {
            while (next == records.size() && nextPart < PARTS) {
                long[] slots = parts[nextPart++];
                if (slots != null) {
                    records = taken(slots);
                    next = 0;
                }
            }
            return next < records.size();
        }

        private List<Packed> taken(long[] slots) {
            List<Packed> found = new ArrayList<>();
            int bytes = 0;
            for (long entry : slots) {
                if (entry != 0) {
                    Packed record = slabs.get(entry & LOCATION);
                    found.add(record);
                    int length = record.length();
                    bytes += length > Slabs.LARGE ? 0 : length;
                }
            }
            byte[] copy = new byte[bytes];
            int at = 0;
            for (int i = 0; i < found.size(); i++) {
                Packed record = found.get(i);
                int length = record.length();
                if (length <= Slabs.LARGE) {
                    System.arraycopy(record.bytes(), record.at(), copy, at, length);
                    found.set(i, new Packed(copy, at));
                    at += length;
                }
            }
            return found;
        }

        @Override
        public Packed next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return records.get(next++);
        }
    }
}

package io.kvorum.storage.table;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;

/**
 * Packed records by key, which each of them begins with.
 *
 * <p>It consists of many small hash tables with open addressing, so that no put has to move more than a few thousand
 * entries, however many there are. An entry is one number: where its record lies in the {@link Slabs}, and a part of the
 * key's hash, which saves the way to most records that are of another key, each of which the processor's cache does not have.
 * The hash is seeded: nobody who does not know the seed can choose keys that meet in one slot. One thread at a time.
 */
final class KeyTable {
    /** Small tables; they are numbered 0 to one less. */
    static final int PARTS = 1 << 12;

    private static final int FIRST_SLOTS = 4;
    private static final int TAG_BITS = Long.SIZE - Slabs.LOCATION_BITS;
    private static final long LOCATION = (1L << Slabs.LOCATION_BITS) - 1;

    /** Is told of each change, while the record before it is still there. */
    interface Observer {
        /**
         * A record is about to be put or removed.
         *
         * @param before null when the key had none
         * @param after null when it will have none
         */
        void changing(int part, Packed before, Packed after);
    }

    private final Observer observer;
    private final Hasher64 hash;
    private final Slabs slabs;
    /** So many bytes are moved for each byte of a new gap: to get back a quarter of a slab, three have to be moved. */
    private final int moved;
    /** Zero where there is no entry. */
    private final long[][] parts = new long[PARTS][];

    private final int[] sizes = new int[PARTS];
    private long entries;
    private int size;
    private int liveKeys;
    private long lineBytes;

    /** @param seed of the hash */
    KeyTable(long seed, MemorySettings memory, Observer observer) {
        this.observer = observer;
        hash = Hashing.xxh3_64(seed);
        slabs = new Slabs(memory);
        moved = memory.gapPart();
    }

    /** The key's record where it lies, null without one; valid until the next change. */
    Packed get(byte[] key) {
        long hashed = hash.hashBytesToLong(key);
        long[] slots = parts[part(hashed)];
        if (slots == null) {
            return null;
        }
        long entry = slots[slot(slots, tag(hashed), key, 0, key.length)];
        return entry == 0 ? null : slabs.get(entry & LOCATION);
    }

    /** Puts a copy of a record in its key's place. */
    void put(Packed record) {
        put(record, true);
    }

    /** Puts a copy of a record unless its key has one; says whether it did. */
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
            // Three quarters at most, so that a free slot is never far.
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

    /** Bytes that are left unused where the record was. */
    private static int gap(Packed record) {
        return record.length() > Slabs.LARGE ? 0 : record.length();
    }

    /** Frees a slot: an entry behind it that would not be found beyond a free one moves there, and so on. */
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

    /** @param left bytes of the gap that was just left */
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
     * Shows all records of a part where they lie; none may be put meanwhile.
     *
     * @return how many there are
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

    /** Where a key of this tag should be, if the slot is free. */
    private static int first(long[] slots, long tag) {
        return (int) (tag >>> Slabs.LOCATION_BITS) & (slots.length - 1);
    }

    /** Where the key is, or else belongs. */
    private int slot(long[] slots, long tag, byte[] key, int from, int to) {
        int slot = first(slots, tag);
        while (slots[slot] != 0
                && ((slots[slot] & ~LOCATION) != tag
                        || !slabs.get(slots[slot] & LOCATION).isOf(key, from, to))) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    /** Where this very entry is, or else a free slot for it. */
    private static int slot(long[] slots, long entry) {
        int slot = first(slots, entry);
        while (slots[slot] != 0 && slots[slot] != entry) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    /** Keys, those with nothing but a tombstone included. */
    int size() {
        return size;
    }

    /** Keys that hold a value. */
    int liveKeys() {
        return liveKeys;
    }

    /** Length of all records' lines. */
    long lineBytes() {
        return lineBytes;
    }

    /** Bytes that records take, with the gaps between them. */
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
     * Moves records off the heap, as far as there is room, until they and their keys' entries take at most so much of it.
     *
     * @return whether any were moved
     */
    boolean fitHeap(long bytes) {
        boolean hasMoved = false;
        while (slabs.usedOnHeap() + entries * Long.BYTES > bytes && slabs.moveOffHeap()) {
            hasMoved = true;
        }
        return hasMoved;
    }

    /** Bytes of heap that records may need: see {@link Slabs#claimed}, and keys have entries. */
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
     * All records; tolerates changes while it is walked, and then may or may not show them. They come part by part, and those
     * of a part are put fastest one after another: so a table fills faster in the order of another of the same seed.
     */
    Iterator<Packed> iterator() {
        return new Walk();
    }

    /**
     * Takes the records of a part at once, copies of all but large ones: a walk may last, and must not keep whole slabs from
     * going.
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

package io.kvorum.storage.table;

import java.util.Arrays;

/**
 * A block of prefix-compressed keys, sorted by their bytes. Each entry omits the prefix that its key shares with the
 * previous key:
 *
 * <pre>(length of the shared prefix, length of the rest, rest)*</pre>
 *
 * <p>Similar keys therefore take only a few bytes each. The first entry shares nothing. Not thread-safe.
 */
final class KeyBlock {
    /** A block with more bytes than this must be split. */
    static final int MAX = 2 * 1024;

    /** Spare capacity, so that not every insertion reallocates the array. */
    private static final int SPARE = 256;

    /** Heap overhead of the block, its byte array, and its slot in the index's array. */
    private static final int OVERHEAD = 48;

    private byte[] entries;
    private int end;

    /** Creates a block from a copy of the first {@code end} bytes of the entries. */
    KeyBlock(byte[] entries, int end) {
        this.entries = Arrays.copyOf(entries, end);
        this.end = end;
    }

    KeyBlock(byte[] onlyKey) {
        entries = new byte[0];
        add(onlyKey);
    }

    /** Returns the backing array, which is valid up to {@link #end()}. */
    byte[] entries() {
        return entries;
    }

    int end() {
        return end;
    }

    /** Returns the bytes of heap that the block uses. */
    int memory() {
        return OVERHEAD + entries.length;
    }

    /** Compares the block's first key with the given key. */
    int compareFirst(byte[] key) {
        PackedReader in = new PackedReader(entries, 0);
        in.number();
        int length = in.skip();
        return Arrays.compareUnsigned(entries, in.at() - length, in.at(), key, 0, key.length);
    }

    /** The result of a search for a key: the first entry that is not less than the key, or the end of the block. */
    private final class Place {
        private int from;
        /** Length of the prefix that the searched key shares with the previous entry's key. */
        private int sharedBefore;
        /** Length of the prefix that the searched key shares with this entry's key. */
        private int sharedHere;
        /** The entry's own fields: the length of its shared prefix, and the length and offset of the rest. */
        private int shared;

        private int rest;
        private int restAt;

        Place(byte[] key) {
            PackedReader in = new PackedReader(entries, 0);
            while (in.at() < end) {
                from = in.at();
                shared = (int) in.number();
                rest = in.skip();
                restAt = in.at() - rest;
                if (!isLess(key)) {
                    return;
                }
                sharedBefore = sharedHere;
            }
            from = end;
            restAt = end;
        }

        /**
         * Whether the entry sorts before the key. The shared lengths usually decide this without a comparison of bytes.
         */
        private boolean isLess(byte[] key) {
            if (shared != sharedBefore) {
                sharedHere = Math.min(shared, sharedBefore);
                return shared > sharedBefore;
            }
            int differs = Arrays.mismatch(entries, restAt, restAt + rest, key, shared, key.length);
            int same = differs < 0 ? rest : differs;
            sharedHere = shared + same;
            return sharedHere < key.length
                    && (same == rest || Byte.compareUnsigned(entries[restAt + same], key[sharedHere]) < 0);
        }

        boolean isOf(byte[] key) {
            return from < end && sharedHere == key.length && shared + rest == key.length;
        }
    }

    /** Adds a key, and returns false if it was already present. */
    boolean add(byte[] key) {
        Place place = new Place(key);
        if (place.isOf(key)) {
            return false;
        }
        KeyWriter head = new KeyWriter(key.length);
        head.entry(place.sharedBefore, key.length - place.sharedBefore);
        head.piece(key, place.sharedBefore, key.length);
        int cut = 0;
        if (place.from < end) {
            cut = place.sharedHere - place.shared;
            head.entry(place.sharedHere, place.rest - cut);
        }
        replace(place.from, place.restAt + cut, head);
        return true;
    }

    /** Removes a key, and returns whether it was present. */
    boolean remove(byte[] key) {
        Place place = new Place(key);
        if (!place.isOf(key)) {
            return false;
        }
        int behind = place.restAt + place.rest;
        KeyWriter head = new KeyWriter(key.length);
        if (behind < end) {
            PackedReader in = new PackedReader(entries, behind);
            int shared = (int) in.number();
            int rest = (int) in.number();
            int left = Math.min(shared, place.shared);
            head.entry(left, rest + shared - left);
            head.piece(key, left, shared);
            behind = in.at();
        }
        replace(place.from, behind, head);
        return true;
    }

    private void replace(int from, int to, KeyWriter head) {
        int more = head.end() - (to - from);
        byte[] before = entries;
        int length = end + more;
        if (length > entries.length || length < entries.length - 2 * SPARE) {
            entries = Arrays.copyOf(entries, length + SPARE);
        }
        System.arraycopy(before, to, entries, to + more, end - to);
        System.arraycopy(head.bytes(), 0, entries, from, head.end());
        end = length;
    }

    /** Moves the second half of the keys to a new block. This block must have at least two keys. */
    KeyBlock split() {
        KeyCursor cursor = new KeyCursor(() -> this);
        int from = 0;
        do {
            from = cursor.at();
            cursor.next();
        } while (from < end / 2 && cursor.at() < end);
        KeyBlock second = new KeyBlock(cursor.key());
        second.append(entries, cursor.at(), end);
        entries = Arrays.copyOf(entries, from + SPARE);
        end = from;
        return second;
    }

    /** Appends the keys of another block, all of which must be greater than this block's. */
    void join(KeyBlock next) {
        KeyCursor first = new KeyCursor(() -> next);
        first.next();
        add(first.key());
        append(next.entries, first.at(), next.end);
    }

    private void append(byte[] more, int from, int to) {
        entries = Arrays.copyOf(entries, end + to - from + SPARE);
        System.arraycopy(more, from, entries, end, to - from);
        end += to - from;
    }
}

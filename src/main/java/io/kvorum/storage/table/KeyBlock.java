package io.kvorum.storage.table;

import java.util.Arrays;

/**
 * Some keys in the order of their bytes. Each is written without what it shares with the one before:
 *
 * <pre>(length of what it shares, length of the rest, rest)*</pre>
 *
 * <p>So keys that have much in common take a few bytes each. The first one shares nothing. One thread at a time.
 */
final class KeyBlock {
    /** One with more bytes is to be split. */
    static final int MAX = 2 * 1024;

    /** Room for keys to come, so that not every one of them has the entries copied. */
    private static final int SPARE = 256;

    /** What the heap takes for the two objects, and for the place in an array. */
    private static final int OVERHEAD = 48;

    private byte[] entries;
    private int end;

    /** @param entries so many bytes are copied as stand before the end */
    KeyBlock(byte[] entries, int end) {
        this.entries = Arrays.copyOf(entries, end);
        this.end = end;
    }

    KeyBlock(byte[] onlyKey) {
        entries = new byte[0];
        add(onlyKey);
    }

    /** The entries as they are, and more bytes behind them. */
    byte[] entries() {
        return entries;
    }

    /** Where the entries end. */
    int end() {
        return end;
    }

    /** Bytes of heap that it takes. */
    int memory() {
        return OVERHEAD + entries.length;
    }

    /** Compares its first key with another one. */
    int compareFirst(byte[] key) {
        PackedReader in = new PackedReader(entries, 0);
        in.number();
        int length = in.skip();
        return Arrays.compareUnsigned(entries, in.at() - length, in.at(), key, 0, key.length);
    }

    /** Where a key is, or else belongs: before the first entry that is not less, if there is one. */
    private final class Place {
        private int from;
        /** How much the key shares with the one before. */
        private int sharedBefore;
        /** How much the key shares with that of the entry. */
        private int sharedHere;
        /** What the entry says: how much its key shares with the one before, and the rest. */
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

        /** Most entries need no look at their keys: what one shares with the one before tells enough. */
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

    /** Adds a key; says whether it was not there. */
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

    /** Removes a key; says whether it was there. */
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

    /** Gives the keys of its second half to another block; it has two at least. */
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

    /** Takes in the keys of another block, all of which are greater. */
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

package io.kvorum.storage.table;

import java.util.Arrays;
import java.util.function.Supplier;

/** A cursor over the keys of a sequence of {@link KeyBlock}s. The blocks must not change while it is in use. */
final class KeyCursor implements Comparable<KeyCursor> {
    private final Supplier<KeyBlock> blocks;
    private byte[] entries = {};
    private int end;
    /** Offset of the next entry in the current block. */
    private int at;

    private byte[] key = new byte[32];
    private int length;

    /**
     * Creates a cursor before the first key.
     *
     * @param blocks supplies the blocks in order, and then null
     */
    KeyCursor(Supplier<KeyBlock> blocks) {
        this.blocks = blocks;
    }

    /** Advances to the next key, and returns false if there is none. */
    boolean next() {
        if (at == end) {
            KeyBlock block = blocks.get();
            if (block == null) {
                return false;
            }
            entries = block.entries();
            end = block.end();
            at = 0;
        }
        PackedReader in = new PackedReader(entries, at);
        int shared = (int) in.number();
        int rest = in.skip();
        at = in.at();
        length = shared + rest;
        if (length > key.length) {
            key = Arrays.copyOf(key, 2 * length);
        }
        System.arraycopy(entries, at - rest, key, shared, rest);
        return true;
    }

    /** Returns the offset of the next entry in the current block. */
    int at() {
        return at;
    }

    /** Returns a copy of the current key. */
    byte[] key() {
        return Arrays.copyOf(key, length);
    }

    /** Compares the current key with the given key. */
    int compareTo(byte[] other) {
        return Arrays.compareUnsigned(key, 0, length, other, 0, other.length);
    }

    /** Orders cursors by their current keys. */
    @Override
    public int compareTo(KeyCursor other) {
        return Arrays.compareUnsigned(key, 0, length, other.key, 0, other.length);
    }
}

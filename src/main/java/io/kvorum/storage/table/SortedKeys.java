package io.kvorum.storage.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A builder that packs keys, given in ascending order, into {@link KeyBlock}s. */
final class SortedKeys {
    /** Leaves free space in each block, so that the first insertion does not split it. */
    private static final int FULL = KeyBlock.MAX / 4 * 3;

    private final List<KeyBlock> blocks = new ArrayList<>();
    private final KeyWriter open = new KeyWriter(KeyBlock.MAX);
    private byte[] last;
    private long memory;

    /** Adds a key, which must be greater than the previous key. */
    void add(byte[] key) {
        int shared = open.end() == 0 ? 0 : Arrays.mismatch(last, key);
        open.entry(shared, key.length - shared);
        open.piece(key, shared, key.length);
        last = key;
        if (open.end() >= FULL) {
            close();
        }
    }

    private void close() {
        KeyBlock block = new KeyBlock(open.bytes(), open.end());
        blocks.add(block);
        memory += block.memory();
        open.clear();
    }

    /** Returns the bytes of heap that the finished blocks use. */
    long memory() {
        return memory;
    }

    /** Finishes and returns all blocks. No key may be added afterward. */
    List<KeyBlock> blocks() {
        if (open.end() > 0) {
            close();
        }
        return blocks;
    }
}

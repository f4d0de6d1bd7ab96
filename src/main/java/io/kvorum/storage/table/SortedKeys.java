package io.kvorum.storage.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Puts keys that come in ascending order into blocks. */
final class SortedKeys {
    /** Leaves room, so that not each of them is split by the first key that is added. */
    private static final int FULL = KeyBlock.MAX / 4 * 3;

    private final List<KeyBlock> blocks = new ArrayList<>();
    private final KeyWriter open = new KeyWriter(KeyBlock.MAX);
    private byte[] last;
    private long memory;

    /** Takes a key that is greater than the one before. */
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

    /** Bytes of heap that the blocks take which are full. */
    long memory() {
        return memory;
    }

    /** All blocks; no key comes after that. */
    List<KeyBlock> blocks() {
        if (open.end() > 0) {
            close();
        }
        return blocks;
    }
}

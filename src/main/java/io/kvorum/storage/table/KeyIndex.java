package io.kvorum.storage.table;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * A set of keys sorted by their bytes, stored in {@link KeyBlock}s. It holds the keys themselves instead of record
 * locations, so moving or replacing a record does not affect it. Not thread-safe.
 */
final class KeyIndex {
    /** The first {@code count} blocks are in use, and none of them is empty. */
    private KeyBlock[] blocks;

    private int count;
    private long memory;

    /** Creates an index from blocks in ascending order of their keys. */
    KeyIndex(List<KeyBlock> sorted) {
        blocks = sorted.toArray(new KeyBlock[0]);
        count = blocks.length;
        for (KeyBlock block : blocks) {
            memory += block.memory();
        }
    }

    /** Returns the bytes of heap that the index uses. */
    long memory() {
        return memory;
    }

    /** Returns the number of the block in which the key belongs, which is 0 for a key before all others. */
    private int blockOf(byte[] key) {
        int from = 0;
        int to = count;
        while (to - from > 1) {
            int middle = (from + to) >>> 1;
            if (blocks[middle].compareFirst(key) <= 0) {
                from = middle;
            } else {
                to = middle;
            }
        }
        return from;
    }

    void add(byte[] key) {
        if (count == 0) {
            insert(0, new KeyBlock(key));
            return;
        }
        int at = blockOf(key);
        KeyBlock block = blocks[at];
        memory -= block.memory();
        block.add(key);
        if (block.end() > KeyBlock.MAX) {
            insert(at + 1, block.split());
        }
        memory += block.memory();
    }

    private void insert(int at, KeyBlock block) {
        if (count == blocks.length) {
            blocks = Arrays.copyOf(blocks, count + count / 8 + 4);
        }
        System.arraycopy(blocks, at, blocks, at + 1, count - at);
        blocks[at] = block;
        count++;
        memory += block.memory();
    }

    void remove(byte[] key) {
        if (count == 0) {
            return;
        }
        int at = blockOf(key);
        KeyBlock block = blocks[at];
        memory -= block.memory();
        block.remove(key);
        memory += block.memory();
        if (block.end() == 0) {
            drop(at);
            return;
        }
        join(at);
        if (at > 0) {
            join(at - 1);
        }
    }

    /** Merges a block with the next one if together they fill less than half a block. */
    private void join(int at) {
        if (at + 1 < count && blocks[at].end() + blocks[at + 1].end() < KeyBlock.MAX / 2) {
            memory -= blocks[at].memory();
            blocks[at].join(blocks[at + 1]);
            memory += blocks[at].memory();
            drop(at + 1);
        }
    }

    private void drop(int at) {
        memory -= blocks[at].memory();
        count--;
        System.arraycopy(blocks, at + 1, blocks, at, count - at);
        blocks[count] = null;
    }

    /** Returns a cursor from the start of the key's block, so a few smaller keys may come first. */
    KeyCursor around(byte[] key) {
        Iterator<KeyBlock> rest =
                Arrays.asList(blocks).subList(blockOf(key), count).iterator();
        return new KeyCursor(() -> rest.hasNext() ? rest.next() : null);
    }
}

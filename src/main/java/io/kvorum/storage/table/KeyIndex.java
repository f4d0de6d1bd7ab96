package io.kvorum.storage.table;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * Keys in the order of their bytes, in {@link KeyBlock}s. It holds their text and not where their records are: so records may
 * move, and one that takes the place of another changes nothing here. One thread at a time.
 */
final class KeyIndex {
    /** The first {@code count} are in use; none of them is empty. */
    private KeyBlock[] blocks;

    private int count;
    private long memory;

    /** @param sorted the keys of each are greater than those of the one before */
    KeyIndex(List<KeyBlock> sorted) {
        blocks = sorted.toArray(new KeyBlock[0]);
        count = blocks.length;
        for (KeyBlock block : blocks) {
            memory += block.memory();
        }
    }

    /** Bytes of heap that it takes. */
    long memory() {
        return memory;
    }

    /** The block that has the key, or else should have it; the first one for a key before all others. */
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

    /** Adds a key unless it is there. */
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

    /** Removes a key if it is there. */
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

    /** Makes one of a block and the next when they have few keys. */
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

    /** Shows all keys from the first of the block on that would have this one: a few come before it. */
    KeyCursor around(byte[] key) {
        Iterator<KeyBlock> rest =
                Arrays.asList(blocks).subList(blockOf(key), count).iterator();
        return new KeyCursor(() -> rest.hasNext() ? rest.next() : null);
    }
}

package io.kvorum.storage.table;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Makes the index of a table's live keys in steps of about a millisecond: sorts some keys at a time, then merges these runs, and
 * then looks at the keys that were written meanwhile. One thread at a time.
 */
final class KeyIndexBuild {
    /** Keys of the first step of each kind: it runs before the JVM has compiled what it does. Each has twice as many as the last. */
    private static final int FIRST = 256;

    private static final int MAX = 4_096;

    private final KeyTable table;
    private int atOnce = FIRST;
    /** Parts of the table whose keys are in a run: who changes one of them has to say so. */
    private int parts;

    /** Each stands at its first key that was not merged; the one with the least comes first. */
    private final PriorityQueue<KeyCursor> runs = new PriorityQueue<>();
    /** Takes the runs' next blocks. As objects of their own, tens of megabytes of them would make each collection long. */
    private ByteBuffer slab = ByteBuffer.allocate(0);

    private final int slabLength;
    /** Bytes of heap that the runs take. */
    private long runMemory;

    private final SortedKeys merged = new SortedKeys();
    private KeyIndex index;
    private final List<byte[]> changed = new ArrayList<>();
    private int followed;

    /** @param fullSlabLength 0 gives each block a slab of its own, which goes when the block is merged */
    KeyIndexBuild(KeyTable table, int fullSlabLength) {
        this.slabLength = (int) Math.min(fullSlabLength, 2L * table.liveKeys());
        this.table = table;
    }

    /** Bytes of heap that it takes. */
    long memory() {
        return runMemory + (index == null ? merged.memory() : index.memory());
    }

    /** Does a step; yields the index after the last one, and null before. */
    KeyIndex next() {
        if (parts < KeyTable.PARTS) {
            sortSome();
            atOnce = parts < KeyTable.PARTS ? Math.min(MAX, 2 * atOnce) : FIRST;
        } else if (index == null) {
            mergeSome();
            atOnce = Math.min(MAX, 2 * atOnce);
        } else {
            followSome();
            return followed == changed.size() ? index : null;
        }
        return null;
    }

    private void sortSome() {
        List<byte[]> keys = new ArrayList<>();
        int seen = 0;
        while (parts < KeyTable.PARTS && seen < atOnce) {
            seen += table.forEach(parts, record -> {
                if (Packed.hasValue(record.facts())) {
                    keys.add(record.utf8());
                }
            });
            parts++;
        }
        keys.sort(Arrays::compareUnsigned);
        SortedKeys sorted = new SortedKeys();
        keys.forEach(sorted::add);
        Queue<ByteBuffer> blocks = new ArrayDeque<>();
        sorted.blocks().forEach(block -> blocks.add(inSlab(block)));
        KeyCursor run = new KeyCursor(() -> blocks.isEmpty() ? null : outOfSlab(blocks.remove()));
        if (run.next()) {
            runs.add(run);
        }
    }

    private ByteBuffer inSlab(KeyBlock block) {
        if (slab.remaining() < block.end()) {
            slab = ByteBuffer.allocate(Math.max(slabLength, block.end()));
            runMemory += slab.capacity();
        }
        ByteBuffer place = slab.slice(slab.position(), block.end());
        slab.put(block.entries(), 0, block.end());
        return place;
    }

    private KeyBlock outOfSlab(ByteBuffer place) {
        runMemory -= slabLength == 0 ? place.capacity() : 0;
        byte[] entries = new byte[place.remaining()];
        place.get(entries);
        return new KeyBlock(entries, entries.length);
    }

    private void mergeSome() {
        for (int i = 0; i < atOnce && !runs.isEmpty(); i++) {
            KeyCursor first = runs.poll();
            merged.add(first.key());
            if (first.next()) {
                runs.add(first);
            }
        }
        if (runs.isEmpty()) {
            index = new KeyIndex(merged.blocks());
        }
    }

    /** A key may have been written several times: what counts is how the table has it now. */
    private void followSome() {
        for (int i = 0; i < atOnce && followed < changed.size(); i++) {
            byte[] key = changed.get(followed++);
            Packed record = table.get(key);
            if (record != null && Packed.hasValue(record.facts())) {
                index.add(key);
            } else {
                index.remove(key);
            }
        }
    }

    /** A key is about to get its first value, or to lose its last. */
    void changing(int part, byte[] key) {
        if (part < parts) {
            changed.add(key);
        }
    }
}

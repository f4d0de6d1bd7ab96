package io.kvorum.storage.table;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * An incremental merge sort that builds the {@link KeyIndex} of a table's live keys, in steps of about a millisecond.
 * It sorts batches of keys into runs, merges the runs, and finally catches up on the keys that were written meanwhile.
 * Not thread-safe.
 */
final class KeyIndexBuild {
    /**
     * Keys in the first sort step and the first merge step, which run before the JVM has compiled their code. Each
     * later step doubles this.
     */
    private static final int FIRST = 256;

    private static final int MAX = 4_096;

    private final KeyTable table;
    private int atOnce = FIRST;
    /**
     * The number of table parts already sorted into runs. Changes to these parts must be reported to {@link #changing}.
     */
    private int parts;

    /** A cursor for each run, at the run's first unmerged key. The smallest key comes first. */
    private final PriorityQueue<KeyCursor> runs = new PriorityQueue<>();
    /**
     * The slab that receives the runs' next blocks. Tens of megabytes of separate blocks would lengthen every garbage
     * collection.
     */
    private ByteBuffer slab = ByteBuffer.allocate(0);

    private final int slabLength;
    /** Bytes of heap that the runs use. */
    private long runMemory;

    private final SortedKeys merged = new SortedKeys();
    private KeyIndex index;
    private final List<byte[]> changed = new ArrayList<>();
    private int followed;

    /**
     * Starts a build.
     *
     * @param fullSlabLength the maximum length of a slab; 0 gives each block its own slab, which is freed once the
     *     block is merged
     */
    KeyIndexBuild(KeyTable table, int fullSlabLength) {
        this.slabLength = (int) Math.min(fullSlabLength, 2L * table.liveKeys());
        this.table = table;
    }

    /** Returns the bytes of heap that the build uses. */
    long memory() {
        return runMemory + (index == null ? merged.memory() : index.memory());
    }

    /** Runs one step. Returns the index after the last step, and null until then. */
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

    /**
     * Catches up on changed keys. A key may have been written several times, so only its current state in the table
     * counts.
     */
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

    /** Notes that a key is about to get its first value or lose its last. */
    void changing(int part, byte[] key) {
        if (part < parts) {
            changed.add(key);
        }
    }
}

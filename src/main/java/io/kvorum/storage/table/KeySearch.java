package io.kvorum.storage.table;

import java.util.Arrays;
import java.util.Iterator;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * An incremental full scan that finds the smallest live keys of a table that match a filter. It is slow, but needs no
 * index.
 */
final class KeySearch {
    /** Keys examined in one step, which takes about a millisecond. */
    private static final int AT_ONCE = 8_192;

    private final KeyTable table;
    private final Predicate<byte[]> wanted;
    private final int max;
    private final TreeSet<byte[]> first = new TreeSet<>(Arrays::compareUnsigned);
    private int parts;

    /**
     * Starts a search.
     *
     * @param max the maximum number of keys to find
     */
    KeySearch(KeyTable table, Predicate<byte[]> wanted, int max) {
        this.table = table;
        this.wanted = wanted;
        this.max = max;
    }

    /** Runs one step. Returns the keys after the last step, and null until then. */
    Iterator<byte[]> next() {
        int seen = 0;
        while (parts < KeyTable.PARTS && seen < AT_ONCE) {
            seen += table.forEach(parts, this::look);
            parts++;
        }
        return parts == KeyTable.PARTS ? first.iterator() : null;
    }

    private void look(Packed record) {
        if (!Packed.hasValue(record.facts())) {
            return;
        }
        byte[] key = record.utf8();
        boolean isFull = first.size() == max;
        if (wanted.test(key)
                && !(isFull && Arrays.compareUnsigned(key, first.last()) > 0)
                && first.add(key)
                && isFull) {
            first.pollLast();
        }
    }
}

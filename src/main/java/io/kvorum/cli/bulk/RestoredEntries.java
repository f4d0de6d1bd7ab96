package io.kvorum.cli.bulk;

import io.kvorum.cli.entry.Item;
import java.io.IOException;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The entries of a backup that a cluster already holds.
 *
 * <p>Seeing a value does not prove that a quorum has it: a write that was in flight when the restore stopped may have
 * reached only one replica. Such writes belong to the last round, so they are among the newest by their timestamps, and then by their lines. Those
 * are {@linkplain #inDoubt in doubt}, and the rest are finished.
 */
public final class RestoredEntries {
    /** A round ends with the entry that fills its window, and that entry counts as one window at most. */
    private static final long MAX_ROUND = 2 * WriteWindow.MAX;

    /** One bit for each line from the first restored one on: 12 MB for 100 million keys, and 256 MiB at most. */
    private final BitSet lines = new BitSet();

    private final PriorityQueue<Written> newest = new PriorityQueue<>(Comparator.comparing(Written::timestamp)
            .thenComparingLong(written -> written.entry().line()));
    private long newestWeight;
    private long count;
    private long firstLine;

    /** @param timestamp that of the entry's newest value in the cluster */
    record Written(Item.Entry entry, String timestamp) {
        long weight() {
            return Math.min(entry.weight(), WriteWindow.MAX);
        }
    }

    /** Adds the next entry of the file. */
    void add(Item.Entry entry, String timestamp) throws IOException {
        if (count == 0) {
            firstLine = entry.line();
        }
        if (entry.line() - firstLine >= Integer.MAX_VALUE) {
            throw new IOException("--resume can compare about 2 billion keys at most. Resume in parts with --prefix");
        }
        lines.set((int) (entry.line() - firstLine));
        count++;
        Written written = new Written(entry, timestamp);
        newest.add(written);
        newestWeight += written.weight();
        while (newestWeight - newest.element().weight() >= MAX_ROUND) {
            newestWeight -= newest.remove().weight();
        }
    }

    boolean contains(Item item) {
        long index = item.line() - firstLine;
        return index >= 0 && index < lines.length() && lines.get((int) index);
    }

    public long count() {
        return count;
    }

    /** The entries that may lack a quorum, in file order. */
    List<Written> inDoubt() {
        return newest.stream()
                .sorted(Comparator.comparingLong(written -> written.entry().line()))
                .toList();
    }
}

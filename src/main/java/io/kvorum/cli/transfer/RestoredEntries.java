package io.kvorum.cli.transfer;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The entries of a backup that a cluster already holds.
 *
 * <p>Seeing a value does not prove that a quorum has it: a write that was in flight when the restore stopped may have
 * reached only one replica. Such writes belong to the last round, so they are among the newest by their timestamps. Those
 * are {@linkplain #inDoubt in doubt}, and the rest are finished.
 */
public final class RestoredEntries {
    /** A round ends with the entry that fills its window, and that entry counts as one window at most. */
    private static final long MAX_ROUND = 2 * WriteWindow.MAX;

    private final LineSet lines = new LineSet();
    private final PriorityQueue<Written> newest = new PriorityQueue<>(Comparator.comparing(Written::timestamp));
    private long newestWeight;
    private long count;

    private record Written(Item.Entry entry, String timestamp) {
        long weight() {
            return Math.min(entry.weight(), WriteWindow.MAX);
        }
    }

    /** Adds the next entry of the file. If too many gaps precede it, it is left out and so written again. */
    void add(Item.Entry entry, String timestamp) {
        if (!lines.add(entry.line())) {
            return;
        }
        count++;
        Written written = new Written(entry, timestamp);
        newest.add(written);
        newestWeight += written.weight();
        while (newestWeight - newest.element().weight() >= MAX_ROUND) {
            newestWeight -= newest.remove().weight();
        }
    }

    boolean contains(Item item) {
        return lines.contains(item.line());
    }

    public long count() {
        return count;
    }

    /** In the order of the file. */
    List<Item.Entry> inDoubt() {
        return newest.stream()
                .map(Written::entry)
                .sorted(Comparator.comparingLong(Item.Entry::line))
                .toList();
    }
}

package io.kvorum.cli.bulk;

import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.Pace;
import io.kvorum.cli.entry.Sink;
import io.kvorum.json.fast.Utf8;
import io.kvorum.port.Clock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Merges the keys of a cluster with those of a backup, both in key order, to find what is already restored. */
final class BackupComparison implements Sink {
    private static final int ENTRIES_PER_STEP = 1_000;

    private final Items backup;
    private final Clock clock;
    private final Pace pace;
    private final Consumer<String> otherData;
    private final RestoredEntries restored = new RestoredEntries();

    /** The backup's first entry that is not before the cluster's current key; null at the start and the end. */
    private Item.Entry current;

    private long entries;
    private long unreportedBytes;

    /** @param otherData receives each key that has a value which the backup lacks */
    BackupComparison(Items backup, Clock clock, Pace pace, Consumer<String> otherData) {
        this.backup = backup;
        this.clock = clock;
        this.pace = pace;
        this.otherData = otherData;
    }

    RestoredEntries restored() {
        return restored;
    }

    @Override
    public void entry(String json) throws IOException {
        unreportedBytes += json.length();
        step();
        if (!(EntryForm.read(0, json.getBytes(StandardCharsets.UTF_8)) instanceof Item.Entry held)) {
            throw new IOException("the node listed a key without a readable value");
        }
        Item.Entry saved = find(held.key());
        if (saved == null || !saved.puts().containsAll(held.puts())) {
            otherData.accept(held.key());
        } else if (isComplete(held, saved)) {
            restored.add(saved, EntryForm.newestTimestamp(json));
        }
    }

    /** A key with duplicates is not complete: a retry has left them, and writing it again merges them. */
    private boolean isComplete(Item.Entry held, Item.Entry saved) {
        return held.distinctValues() == held.puts().size()
                && held.puts()
                        .containsAll(saved.withoutExpired(clock.wallMillis()).puts());
    }

    /** Reads the backup up to the key. Returns null if it lacks the key. */
    private Item.Entry find(String key) throws IOException {
        while (current == null || Utf8.compare(current.key(), key) < 0) {
            Item item = backup.next();
            if (item == null) {
                current = null;
                return null;
            }
            current = item instanceof Item.Entry entry ? entry : null;
        }
        return current.key().equals(key) ? current : null;
    }

    private void step() {
        if (++entries % ENTRIES_PER_STEP == 0 || unreportedBytes >= WriteWindow.MAX) {
            end();
        }
    }

    @Override
    public void end() {
        pace.advanced(unreportedBytes);
        unreportedBytes = 0;
    }
}

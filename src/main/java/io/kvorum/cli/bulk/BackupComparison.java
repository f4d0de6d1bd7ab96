package io.kvorum.cli.bulk;

import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.Pace;
import io.kvorum.cli.entry.Sink;
import io.kvorum.json.fast.Utf8;
import io.kvorum.port.Clock;
import io.kvorum.version.HybridTimestamp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Merges the keys of a cluster with those of a backup, both in key order, to find what is already restored. */
final class BackupComparison implements Sink {
    private static final int ENTRIES_PER_STEP = 1_000;

    private final Items backup;
    private final long createdMillis;
    private final Clock clock;
    private final Pace pace;
    private final Consumer<String> otherData;
    private final RestoredEntries restored = new RestoredEntries();

    /** The backup's first entry that is not before the cluster's current key; null at the start and the end. */
    private Item.Entry current;

    private long firstRestoredMillis = Long.MAX_VALUE;
    private long entries;
    private long unreportedBytes;

    /** @param otherData receives each key that has a value which the backup lacks */
    BackupComparison(Items backup, long createdMillis, Clock clock, Pace pace, Consumer<String> otherData) {
        this.backup = backup;
        this.createdMillis = createdMillis;
        this.clock = clock;
        this.pace = pace;
        this.otherData = otherData;
    }

    RestoredEntries restored() {
        return restored;
    }

    /** When an earlier run wrote its first value that is still there; {@link Long#MAX_VALUE} if there is none. */
    long firstRestoredMillis() {
        return firstRestoredMillis;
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
            String timestamp = EntryForm.newestTimestamp(json);
            restored.add(saved, timestamp);
            noteIfRestored(HybridTimestamp.parse(timestamp));
        }
    }

    /**
     * An equal value may be the original, or an application may have written it again. Only a restore's puts take the last timestamp of a
     * millisecond. Those from before this backup belong to the restore of another one.
     */
    private void noteIfRestored(HybridTimestamp written) {
        if (written.millis() >= createdMillis && written.equals(HybridTimestamp.lastOf(written.millis()))) {
            firstRestoredMillis = Math.min(firstRestoredMillis, written.millis());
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

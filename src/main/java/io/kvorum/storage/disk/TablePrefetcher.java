package io.kvorum.storage.disk;

import io.kvorum.port.Background;
import io.kvorum.port.Table;
import io.kvorum.request.Directory;
import io.kvorum.storage.table.Expired;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.storage.table.Packer;
import io.kvorum.storage.table.Prefetcher;
import io.kvorum.version.Record;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The prefetcher of a {@link DiskStore}, which runs the store's upcoming reads on reader threads to warm the caches.
 */
final class TablePrefetcher implements Prefetcher {
    /**
     * The keys of a large batch are spread over this many readers, which leaves half of the readers for other requests.
     */
    private static final int MAX_READERS = 8;

    private static final int KEYS_PER_READ_AHEAD = 32;
    private static final int MAX_RETURNED_BYTES = 256 << 10;
    /** As much as all readers together may return for a batch. */
    private static final int MAX_SCANNED_BYTES = MAX_READERS * MAX_RETURNED_BYTES;
    /**
     * Missing the table's cache adds an eighth to the cost of a cold read. After this many misses in a row, only one
     * key in this many tries that cache.
     */
    private static final int KEYS_PER_TRY = 8;

    private final Table table;
    private final RecordCache cache;
    private final TableDigests digests;
    private final TableCounters counters;
    private final Background readers;
    private long missesInARow;

    TablePrefetcher(Table table, RecordCache cache, TableDigests digests, TableCounters counters, Background readers) {
        this.cache = cache;
        this.table = table;
        this.digests = digests;
        this.counters = counters;
        this.readers = readers;
    }

    void run(Background.Work<?> reads, Runnable then) {
        readers.run(reads, ignored -> then.run(), failure -> then.run());
    }

    @Override
    public void keys(Collection<String> keys, Runnable then) {
        if (keys.size() < MIN_SCANNED_KEYS) {
            lookUp(keys, then);
        } else {
            scan(keys, () -> lookUp(keys, then));
        }
    }

    @Override
    public void scan(Collection<String> keys, Runnable then) {
        List<List<String>> runs =
                KeyRun.among(keys.stream().filter(key -> !cache.contains(key)).toList());
        if (runs.isEmpty()) {
            then.run();
            return;
        }
        Runnable afterRun = afterAll(runs.size(), then);
        for (List<String> run : runs) {
            load(run, () -> new KeyRun(run, MAX_SCANNED_BYTES / runs.size()).read(table), afterRun);
        }
    }

    private static Runnable afterAll(int parts, Runnable then) {
        int[] unfinished = {parts};
        return () -> {
            if (--unfinished[0] == 0) {
                then.run();
            }
        };
    }

    /** Recently used keys never queue for the readers, which may all be waiting for the disk. */
    private void lookUp(Collection<String> keys, Runnable then) {
        List<String> cold = new ArrayList<>();
        for (String key : keys) {
            if (!cache.contains(key) && !takeIfCached(key)) {
                cold.add(key);
            }
        }
        if (cold.isEmpty()) {
            then.run();
            return;
        }
        int parts = Math.min(MAX_READERS, cold.size());
        Runnable afterPart = afterAll(parts, then);
        for (int i = 0; i < parts; i++) {
            List<String> part = cold.subList(i * cold.size() / parts, (i + 1) * cold.size() / parts);
            load(part, () -> read(part, MAX_RETURNED_BYTES), afterPart);
        }
    }

    private boolean takeIfCached(String key) {
        if (++missesInARow > KEYS_PER_TRY && missesInARow % KEYS_PER_TRY != 0) {
            return false;
        }
        try {
            byte[] line = table.getIfCached(Rows.record(key));
            if (line == Table.NOT_CACHED) {
                return false;
            }
            missesInARow = 0;
            cache.put(key, line);
            return true;
        } catch (IOException leftToTheStore) {
            return false;
        }
    }

    /** Caches the lines that a reader returns for the leading keys. */
    private void load(List<String> keys, Background.Work<List<byte[]>> lines, Runnable then) {
        Object read = new Object();
        keys.forEach(key -> cache.beginRead(key, read));
        Consumer<List<byte[]>> take = found -> {
            for (int i = 0; i < keys.size(); i++) {
                if (cache.endRead(keys.get(i), read) && i < found.size()) {
                    cache.put(keys.get(i), found.get(i));
                }
            }
            then.run();
        };
        readers.run(lines, take, failure -> take.accept(List.of()));
    }

    /**
     * Reads all these keys, but returns only the leading lines that fit in {@code maxBytes}. A key without a record
     * gives null.
     */
    private List<byte[]> read(List<String> keys, long maxBytes) throws IOException {
        List<byte[]> found = new ArrayList<>(keys.size());
        long bytes = 0;
        for (String key : keys) {
            byte[] line = table.get(Rows.record(key));
            bytes += line == null ? 0 : line.length;
            if (bytes <= maxBytes) {
                found.add(line);
            }
        }
        return found;
    }

    /**
     * Makes all readers warm the table's cache with these keys in order, without waiting for them. Callable from any
     * thread.
     */
    void readAhead(List<String> keys) {
        for (int from = KEYS_PER_READ_AHEAD; from < keys.size(); from += KEYS_PER_READ_AHEAD) {
            List<String> part = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_READ_AHEAD));
            run(() -> read(part, 0), () -> {});
        }
    }

    @Override
    public void list(
            String prefix,
            Directory directoryOrNull,
            String afterOrNull,
            int maxKeys,
            long maxBytes,
            long nowMillis,
            Consumer<Optional<ListedPage>> then) {
        handOver(
                () -> new Listing(directoryOrNull, maxKeys, maxBytes, nowMillis, new Packer()::hashOfDots)
                        .read(table, prefix, afterOrNull),
                then);
    }

    @Override
    public void adjacent(List<String> keys, long maxBytes, Consumer<Optional<List<Record>>> then) {
        handOver(() -> new KeyRun(keys, maxBytes).records(table), then);
    }

    /** After a failure the store repeats the reads, and so deals with a damaged table as it always does. */
    private <T> void handOver(Background.Work<T> reads, Consumer<Optional<T>> then) {
        readers.run(reads, read -> then.accept(Optional.of(read)), failure -> then.accept(Optional.empty()));
    }

    @Override
    public void expired(Expired kind, String cursor, long untilMillis, Predicate<String> wanted, Runnable then) {
        run(() -> new Slice(table).expired(kind, cursor, untilMillis, wanted, Slice.Lines.IGNORED), then);
    }

    @Override
    public void countSlice(Runnable then) {
        run(counters.nextReads(table), then);
    }

    @Override
    public void digests(Runnable then) {
        if (digests.isComplete()) {
            then.run();
        } else {
            run(digests.nextReads(table), then);
        }
    }
}

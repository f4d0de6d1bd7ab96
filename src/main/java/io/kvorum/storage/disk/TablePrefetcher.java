package io.kvorum.storage.disk;

import io.kvorum.port.Background;
import io.kvorum.port.Table;
import io.kvorum.request.Directory;
import io.kvorum.storage.table.Ended;
import io.kvorum.storage.table.Prefetcher;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Has reader threads make the reads that a {@link DiskStore} is about to make. */
final class TablePrefetcher implements Prefetcher {
    /** The keys of a large batch are spread over several readers, but leave most readers to other requests. */
    private static final int MAX_READERS = 4;

    private final Table table;
    private final TableDigests digests;
    private final Background readers;

    TablePrefetcher(Table table, TableDigests digests, Background readers) {
        this.table = table;
        this.digests = digests;
        this.readers = readers;
    }

    void run(Background.Work<?> reads, Runnable then) {
        readers.run(reads, ignored -> then.run(), failure -> then.run());
    }

    /** Cached keys never queue for the readers, which may all be waiting for the disk. */
    @Override
    public void keys(Collection<String> keys, Runnable then) {
        List<byte[]> cold = new ArrayList<>();
        for (String key : keys) {
            byte[] row = Rows.record(key);
            if (!table.isCached(row)) {
                cold.add(row);
            }
        }
        if (cold.isEmpty()) {
            then.run();
            return;
        }
        int parts = Math.min(MAX_READERS, cold.size());
        int[] unfinished = {parts};
        for (int i = 0; i < parts; i++) {
            List<byte[]> part = cold.subList(i * cold.size() / parts, (i + 1) * cold.size() / parts);
            run(() -> read(part), () -> {
                if (--unfinished[0] == 0) {
                    then.run();
                }
            });
        }
    }

    private Void read(List<byte[]> rows) throws IOException {
        for (byte[] row : rows) {
            table.get(row);
        }
        return null;
    }

    @Override
    public void list(
            String prefix, Directory directoryOrNull, String afterOrNull, int maxKeys, long nowMillis, Runnable then) {
        run(
                () -> new Listing(directoryOrNull, maxKeys, Long.MAX_VALUE, nowMillis).read(table, prefix, afterOrNull),
                then);
    }

    @Override
    public void ended(Ended kind, String cursor, long untilMillis, Runnable then) {
        run(() -> new Slice(table).ended(kind, cursor, untilMillis, Slice.Lines.IGNORED), then);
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

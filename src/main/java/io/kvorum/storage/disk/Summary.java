package io.kvorum.storage.disk;

import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Table;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The totals of a table's records, which startup needs without reading the records. Every batch rewrites the summary
 * row. Changed on the store's thread.
 */
final class Summary {
    private static final byte FORMAT = 1;
    private static final int HEAD = 1 + 6 * Long.BYTES;

    private final String actor;
    private final byte[] actorBytes;
    private final AtomicLong liveKeys = new AtomicLong();
    private final AtomicLong lineBytes = new AtomicLong();
    private final TableCounters prefixes = new TableCounters();
    private long records;
    private long shrunkBytes;
    private long writtenShrunkBytes;
    private HybridTimestamp maxTimestamp = HybridTimestamp.ZERO;
    private long checkpoint;
    private long counter;

    /** Creates an empty summary that tracks the highest counter of this actor. */
    Summary(String actor) {
        this.actor = actor;
        this.actorBytes = actor.getBytes(StandardCharsets.UTF_8);
    }

    static Summary read(Table table, String actor) throws IOException {
        byte[] row = table.get(Rows.SUMMARY);
        if (row == null || row.length < HEAD || row[0] != FORMAT) {
            throw new DamagedTableException("its metadata is missing or malformed", null);
        }
        ByteBuffer in = ByteBuffer.wrap(row).position(1);
        Summary summary = new Summary(actor);
        summary.liveKeys.set(in.getLong());
        summary.records = in.getLong();
        summary.lineBytes.set(in.getLong());
        summary.maxTimestamp = new HybridTimestamp(in.getLong());
        summary.checkpoint = in.getLong();
        long counter = in.getLong();
        summary.counter = in.equals(ByteBuffer.wrap(summary.actorBytes)) ? counter : 0;
        byte[] shrunk = table.get(Rows.SHRUNK);
        summary.shrunkBytes = shrunk == null ? 0 : ByteBuffer.wrap(shrunk).getLong();
        summary.writtenShrunkBytes = summary.shrunkBytes;
        summary.prefixes.read(table);
        return summary;
    }

    /** Returns the rows to add to the next batch. The caller must apply them, because they now count as written. */
    List<Table.Row> rows() {
        Table.Row row = row();
        List<Table.Row> rows = new ArrayList<>(3);
        rows.add(row);
        if (shrunkBytes != writtenShrunkBytes) {
            writtenShrunkBytes = shrunkBytes;
            rows.add(new Table.Row(
                    Rows.SHRUNK,
                    ByteBuffer.allocate(Long.BYTES).putLong(shrunkBytes).array()));
        }
        prefixes.addRow(row.value(), rows);
        return rows;
    }

    private Table.Row row() {
        return new Table.Row(
                Rows.SUMMARY,
                ByteBuffer.allocate(HEAD + actorBytes.length)
                        .put(FORMAT)
                        .putLong(liveKeys.get())
                        .putLong(records)
                        .putLong(lineBytes.get())
                        .putLong(maxTimestamp.packed())
                        .putLong(checkpoint)
                        .putLong(counter)
                        .put(actorBytes)
                        .array());
    }

    /** Accounts for a change to a record. Null means no record. */
    void changing(Record before, Record after) {
        liveKeys.addAndGet((hasValue(after) ? 1 : 0) - (hasValue(before) ? 1 : 0));
        long growth = (after == null ? 0L : after.line().length) - (before == null ? 0 : before.line().length);
        lineBytes.addAndGet(growth);
        shrunkBytes = Math.max(0, shrunkBytes - growth);
        if (before != null) {
            records--;
        }
        if (after != null) {
            records++;
            maxTimestamp = maxTimestamp.max(after.versioned().maxTimestamp());
            counter = Math.max(counter, after.versioned().context().get(actor));
        }
    }

    static boolean hasValue(Record recordOrNull) {
        return recordOrNull != null && recordOrNull.versioned().hasValue();
    }

    TableCounters prefixes() {
        return prefixes;
    }

    void markCheckpoint(long firstSegment) {
        checkpoint = firstSegment;
    }

    long checkpoint() {
        return checkpoint;
    }

    /** Callable from any thread. */
    long liveKeys() {
        return liveKeys.get();
    }

    long records() {
        return records;
    }

    long shrunkBytes() {
        return shrunkBytes;
    }

    void markCompacted(long shrunkBefore) {
        shrunkBytes = Math.max(0, shrunkBytes - shrunkBefore);
    }

    /** Callable from any thread. */
    long lineBytes() {
        return lineBytes.get();
    }

    HybridTimestamp maxTimestamp() {
        return maxTimestamp;
    }

    long counter() {
        return counter;
    }
}

package io.kvorum.storage.disk;

import io.kvorum.port.DiskFullException;
import io.kvorum.port.NotOpenedException;
import io.kvorum.port.Table;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * A table that takes batches without disk space or descriptors too: the log has acknowledged them, so reads must show them. They stay in memory until a
 * {@link #retry} succeeds. The owner bounds them by refusing new writes, and must not rely on a flush meanwhile.
 */
final class OverlayTable implements Table {
    private final Table table;
    private final NavigableMap<byte[], Row> refused = new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    private IOException lastRefusal;

    OverlayTable(Table table) {
        this.table = table;
    }

    /** Why rows were last refused; null if none ever was. */
    IOException lastRefusal() {
        return lastRefusal;
    }

    boolean hasRefusedRows() {
        return !refused.isEmpty();
    }

    @Override
    public byte[] get(byte[] key) throws IOException {
        Row row = refused.get(key);
        return row != null ? row.value() : table.get(key);
    }

    @Override
    public byte[] scan(byte[] from, byte[] to, RowVisitor rows) throws IOException {
        byte[] rest = from;
        for (Row row : refused.tailMap(from).values()) {
            if (Arrays.compareUnsigned(row.key(), to) >= 0) {
                break;
            }
            byte[] stopped = table.scan(rest, row.key(), rows);
            if (stopped != null) {
                return stopped;
            }
            rest = Table.after(row.key());
            if (row.value() != null && !rows.visit(row.key(), row.value())) {
                return rest;
            }
        }
        return table.scan(rest, to, rows);
    }

    /** Once a batch was refused, later ones wait behind it for {@link #retry}. */
    @Override
    public void apply(List<Row> batch) throws IOException {
        if (hasRefusedRows() || !tryApply(batch)) {
            batch.forEach(row -> refused.put(row.key(), row));
        }
    }

    /** Offers the refused rows again, as one batch; says whether none is left. */
    boolean retry() throws IOException {
        if (hasRefusedRows() && tryApply(List.copyOf(refused.values()))) {
            refused.clear();
        }
        return !hasRefusedRows();
    }

    private boolean tryApply(List<Row> batch) throws IOException {
        try {
            table.apply(batch);
            return true;
        } catch (DiskFullException | NotOpenedException e) {
            lastRefusal = e;
            return false;
        }
    }

    @Override
    public void flush() throws IOException {
        table.flush();
    }

    @Override
    public byte[] getIfCached(byte[] key) throws IOException {
        return refused.containsKey(key) ? get(key) : table.getIfCached(key);
    }

    @Override
    public long heapCacheBytes() {
        return table.heapCacheBytes();
    }

    @Override
    public void compact() throws IOException {
        table.compact();
    }

    @Override
    public void deferCompactions() {
        table.deferCompactions();
    }

    @Override
    public boolean isBehind() {
        return table.isBehind();
    }
}

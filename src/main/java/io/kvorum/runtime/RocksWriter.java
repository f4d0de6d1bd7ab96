package io.kvorum.runtime;

import io.kvorum.port.Table.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Writes batches of rows to RocksDB. Used by the thread that applies batches. */
final class RocksWriter implements AutoCloseable {
    /** The native buffer is reused, because a new one would be mapped page by page for each batch. A larger one is freed. */
    private static final long MAX_KEPT_BYTES = 2 << 20;

    private WriteBatch batch = new WriteBatch();

    /** Writes the rows atomically, and returns their size in bytes. */
    long write(RocksDB db, WriteOptions options, List<Row> rows) throws RocksDBException {
        try {
            for (List<Row> ofKind : byKind(rows).values()) {
                // A write buffer inserts a row quickly if it is near the previous one. Changes of one row keep their
                // order.
                ofKind.sort((one, other) -> Arrays.compareUnsigned(one.key(), other.key()));
                for (Row row : ofKind) {
                    add(row);
                }
            }
            db.write(options, batch);
            return batch.getDataSize();
        } finally {
            clear();
        }
    }

    /** Groups rows by their first byte. In a bulk load most kinds are in order already, and then cost little to sort. */
    private static Map<Byte, List<Row>> byKind(List<Row> rows) {
        Map<Byte, List<Row>> kinds = new TreeMap<>();
        for (Row row : rows) {
            kinds.computeIfAbsent(row.key().length == 0 ? 0 : row.key()[0], kind -> new ArrayList<>())
                    .add(row);
        }
        return kinds;
    }

    private void add(Row row) throws RocksDBException {
        if (row.value() == null) {
            batch.delete(row.key());
        } else {
            batch.put(row.key(), row.value());
        }
    }

    private void clear() {
        if (batch.getDataSize() > MAX_KEPT_BYTES) {
            batch.close();
            batch = new WriteBatch();
        } else {
            batch.clear();
        }
    }

    @Override
    public void close() {
        batch.close();
    }
}

package io.kvorum.runtime.rocks;

import io.kvorum.port.Table.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
        // A write buffer inserts a row quickly if it is near the previous one. Changes of one row keep their order.
        List<Row> sorted = new ArrayList<>(rows);
        sorted.sort((one, other) -> Arrays.compareUnsigned(one.key(), other.key()));
        try {
            for (Row row : sorted) {
                add(row);
            }
            db.write(options, batch);
            return batch.getDataSize();
        } finally {
            clear();
        }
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

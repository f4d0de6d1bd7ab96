package io.kvorum.runtime;

import io.kvorum.failure.Invariant;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.DiskFullException;
import io.kvorum.port.Table;
import io.vertx.core.Context;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.Holder;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/** A table in RocksDB: one column family, and no log of its own. {@link RocksLibrary} must be loaded before this class is. */
final class RocksTable implements Table {
    private static final int CACHE_PART_OF_HEAP = 16;
    private static final int CACHE_PART_OF_BUDGET = 4;
    /** Asking for the backlog takes RocksDB's central lock, so it is done only after so many bytes. */
    private static final int SAMPLE_BYTES = 128 << 10;

    private final RocksOptions options;
    private final long heapCacheBytes;
    private final RocksDB db;
    /** A call into a database that is closed would crash the JVM. */
    private final ReadWriteLock closing = new ReentrantReadWriteLock();

    private boolean closed;
    private long unsampledBytes;
    private volatile boolean behind;
    private volatile long fileBytes;

    private interface Call<T> {
        T call() throws RocksDBException, IOException;
    }

    RocksTable(Path directory, long budgetBytes, boolean create) throws IOException {
        heapCacheBytes = Math.min(
                budgetBytes / CACHE_PART_OF_BUDGET, Runtime.getRuntime().maxMemory() / CACHE_PART_OF_HEAP);
        options = new RocksOptions(budgetBytes, create);
        try {
            db = RocksDB.open(options.database, directory.toString());
        } catch (RocksDBException e) {
            options.close();
            throw translated(e);
        }
        sample();
    }

    private <T> T call(Call<T> call) throws IOException {
        Invariant.check(!Context.isOnEventLoopThread(), "a thread that may block", "an event loop");
        closing.readLock().lock();
        try {
            if (closed) {
                throw new IOException("The table is closed");
            }
            return call.call();
        } catch (RocksDBException e) {
            throw translated(e);
        } finally {
            closing.readLock().unlock();
        }
    }

    private static IOException translated(RocksDBException e) {
        Status status = e.getStatus();
        if (status != null && status.getCode() == Status.Code.Corruption) {
            return new DamagedTableException(e.getMessage(), e);
        }
        IOException failure = new IOException(e.getMessage(), e);
        // RocksDB recovers by itself only from this error, and not from an exceeded quota.
        return status != null && status.getSubCode() == Status.SubCode.NoSpace
                ? new DiskFullException(e.getMessage(), e)
                : failure;
    }

    @Override
    public byte[] get(byte[] key) throws IOException {
        return call(() -> db.get(key));
    }

    @Override
    public byte[] getIfCached(byte[] key) throws IOException {
        // A get from the cache alone would report a miss by an exception, which costs as much as the read.
        return call(() -> {
            Holder<byte[]> value = new Holder<>();
            if (!db.keyMayExist(key, value)) {
                // It says no after an error too, and damage must not pass for a missing row.
                return db.get(key);
            }
            return value.getValue() == null || value.getValue().length == 0 ? NOT_CACHED : value.getValue();
        });
    }

    @Override
    public long heapCacheBytes() {
        return heapCacheBytes;
    }

    @Override
    public byte[] scan(byte[] from, byte[] to, RowVisitor rows) throws IOException {
        return Arrays.compareUnsigned(from, to) >= 0 ? null : call(() -> new RocksScan(db, from, rows).until(to));
    }

    @Override
    public void apply(List<Row> batch) throws IOException {
        unsampledBytes += call(() -> write(batch));
        if (unsampledBytes >= SAMPLE_BYTES) {
            unsampledBytes = 0;
            sample();
        }
    }

    private long write(List<Row> rows) throws RocksDBException {
        try (WriteBatch batch = new WriteBatch()) {
            for (Row row : rows) {
                if (row.value() == null) {
                    batch.delete(row.key());
                } else {
                    batch.put(row.key(), row.value());
                }
            }
            db.write(options.unlogged, batch);
            return batch.getDataSize();
        }
    }

    @Override
    public void flush() throws IOException {
        call(() -> {
            db.flush(options.waiting);
            return null;
        });
        sample();
    }

    @Override
    public void compact() throws IOException {
        call(() -> {
            db.compactRange(db.getDefaultColumnFamily(), null, null, options.allLevels);
            return null;
        });
        sample();
    }

    private void sample() {
        try {
            fileBytes = property("live-sst-files-size");
            behind = property("num-immutable-mem-table") >= RocksOptions.WRITE_BUFFERS - 1
                    || property("num-files-at-level0") >= RocksOptions.MAX_LEVEL0_FILES
                    || property("estimate-pending-compaction-bytes") >= RocksOptions.MAX_COMPACTION_DEBT_BYTES;
        } catch (IOException e) {
            // The next batch reports what is wrong.
            behind = false;
        }
    }

    private long property(String name) throws IOException {
        return Long.parseLong(call(() -> db.getProperty("rocksdb." + name)));
    }

    @Override
    public boolean isBehind() {
        if (behind) {
            sample();
        }
        return behind;
    }

    @Override
    public long workingBytes() {
        return RocksOptions.WRITE_BUFFERS * options.bufferBytes
                + Math.min(fileBytes, RocksOptions.MAX_COMPACTION_BYTES);
    }

    /** Ends compactions and waits for other calls; later ones fail. It does not flush. To be called once. */
    void close() {
        db.cancelAllBackgroundWork(false);
        closing.writeLock().lock();
        try {
            closed = true;
            db.close();
            options.close();
        } finally {
            closing.writeLock().unlock();
        }
    }
}

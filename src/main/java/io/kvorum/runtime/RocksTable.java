package io.kvorum.runtime;

import io.kvorum.failure.Invariant;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.DiskFullException;
import io.kvorum.port.Table;
import io.kvorum.port.TableUsage;
import io.vertx.core.Context;
import java.io.File;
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

/**
 * A table in RocksDB: one column family, and no log of its own. {@link RocksLibrary} must be loaded before this class is.
 *
 * <p>An existing table is read-only until its first write. Opening for writes needs room on the disk, and deletes every file that the
 * manifest does not name, even if the manifest has lost its end.
 */
final class RocksTable implements Table {
    private static final int CACHE_PART_OF_HEAP = 16;
    private static final int CACHE_PART_OF_BUDGET = 4;
    /** Asking for the backlog takes RocksDB's central lock, so it is done only after so many bytes. */
    private static final int SAMPLE_BYTES = 128 << 10;

    /** With less room, opening for writes is not even tried, because each attempt holds up reads. */
    private static final int OPENING_BYTES = 1 << 20;

    /** Room for the manifest and for the padding of the log, which even an empty table needs. */
    private static final int LEAST_WORKING_BYTES = 2 << 20;

    private static final DiskErrors ERRORS = new DiskErrors();

    private final Path directory;
    private final RocksOptions options;
    private final long heapCacheBytes;
    private volatile RocksDB db;
    private volatile boolean writable;
    /** A call into a database that is closed would crash the JVM. */
    private final ReadWriteLock closing = new ReentrantReadWriteLock();

    private boolean closed;
    private long unsampledBytes;
    private volatile boolean behind;

    private interface Call<T> {
        T call() throws RocksDBException, IOException;
    }

    RocksTable(Path directory, long budgetBytes, boolean create) throws IOException {
        heapCacheBytes = Math.min(
                budgetBytes / CACHE_PART_OF_BUDGET, Runtime.getRuntime().maxMemory() / CACHE_PART_OF_HEAP);
        this.directory = directory;
        long volumeBytes = directory.toFile().getTotalSpace();
        options = new RocksOptions(budgetBytes, volumeBytes > 0 ? volumeBytes : Long.MAX_VALUE, create);
        writable = create;
        try {
            db = create
                    ? RocksDB.open(options.database, directory.toString())
                    : RocksDB.openReadOnly(options.database, directory.toString());
        } catch (RocksDBException e) {
            options.close();
            throw translated(e);
        }
    }

    private void openForWrites() throws IOException {
        if (writable) {
            return;
        }
        File folder = directory.toFile();
        if (folder.getTotalSpace() > 0 && folder.getUsableSpace() < OPENING_BYTES) {
            throw noRoom(null);
        }
        closing.writeLock().lock();
        try {
            if (!writable && !closed) {
                RocksDB readOnly = db;
                db = RocksDB.open(options.database, directory.toString());
                writable = true;
                readOnly.close();
            }
        } catch (RocksDBException e) {
            throw translated(e);
        } finally {
            closing.writeLock().unlock();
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

    private IOException translated(RocksDBException e) {
        Status status = e.getStatus();
        if (status != null && status.getCode() == Status.Code.Corruption) {
            return new DamagedTableException(e.getMessage(), e);
        }
        if (status != null && status.getSubCode() == Status.SubCode.NoSpace) {
            return noRoom(e);
        }
        IOException failure = new IOException(e.getMessage(), e);
        if (!ERRORS.isFull(failure)) {
            return failure;
        }
        // RocksDB goes on reading after an exceeded quota, but only a new instance writes again, and that needs the log
        // replayed.
        return writable && db != null
                ? new DiskFullException(
                        "The table of records has exceeded the disk quota: raise it, then restart the node", e)
                : noRoom(e);
    }

    private static DiskFullException noRoom(Throwable cause) {
        return new DiskFullException("The disk has no room for the table of records: make room there", cause);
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
        openForWrites();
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
        openForWrites();
        call(() -> {
            db.flush(options.waiting);
            return null;
        });
        sample();
    }

    @Override
    public void compact() throws IOException {
        openForWrites();
        call(() -> {
            db.compactRange(db.getDefaultColumnFamily(), null, null, options.allLevels);
            return null;
        });
        sample();
    }

    private void sample() {
        try {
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

    TableUsage usage() throws IOException {
        long files = property("live-sst-files-size");
        long buffers = property("cur-size-all-mem-tables");
        long most = RocksOptions.WRITE_BUFFERS * options.bufferBytes + options.compactionBytes;
        boolean isWorking = property("num-running-compactions") + property("num-running-flushes") > 0;
        return new TableUsage(
                files + buffers,
                LEAST_WORKING_BYTES + Math.min(files + buffers, most),
                isWorking ? Math.max(0, RocksTables.bytes(directory) - files) : 0,
                property("estimate-pending-compaction-bytes"),
                buffers + property("block-cache-usage"));
    }

    /** Ends compactions and waits for other calls; later ones fail. It does not flush. To be called once. */
    void close() {
        closing.readLock().lock();
        try {
            options.allLevels.setCanceled(true);
            db.cancelAllBackgroundWork(false);
        } finally {
            closing.readLock().unlock();
        }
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

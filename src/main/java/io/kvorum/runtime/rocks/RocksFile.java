package io.kvorum.runtime.rocks;

import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Table;
import io.kvorum.port.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.Status;

/** Reads one SST file without its database. RocksDB's own best-effort recovery would drop all that is newer than a missing file. */
record RocksFile(Path file) implements Tables.TableFile {

    @Override
    public void read(Consumer<Table.Row> rows) throws IOException {
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            try {
                read(reader, SstFileReaderIterator::seekToFirst, SstFileReaderIterator::next, rows);
            } catch (RocksDBException damage) {
                // An iterator cannot get past a damaged block, so the rows after it are read backwards from the end.
                read(reader, SstFileReaderIterator::seekToLast, SstFileReaderIterator::prev, rows);
            }
        } catch (RocksDBException e) {
            throw translated(e);
        }
    }

    /** Any failure to read a single file is damage, unless it is an I/O error. */
    static IOException translated(RocksDBException e) {
        boolean unreadable = e.getStatus() != null && e.getStatus().getCode() == Status.Code.IOError;
        return unreadable ? new IOException(e.getMessage(), e) : new DamagedTableException(e.getMessage(), e);
    }

    private static void read(
            SstFileReader reader,
            Consumer<SstFileReaderIterator> begin,
            Consumer<SstFileReaderIterator> advance,
            Consumer<Table.Row> rows)
            throws RocksDBException {
        try (ReadOptions uncached = new ReadOptions().setFillCache(false);
                SstFileReaderIterator iterator = reader.newIterator(uncached)) {
            for (begin.accept(iterator); iterator.isValid(); advance.accept(iterator)) {
                rows.accept(new Table.Row(iterator.key(), iterator.value()));
            }
            iterator.status();
        }
    }
}

package io.kvorum.runtime.rocks;

import io.kvorum.port.Table;
import java.io.IOException;
import java.util.Arrays;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/** One {@link Table#scan} of RocksDB, which its visitor can also end in the middle of a long run of deletion markers. */
final class RocksScan {
    private static final int ANY_NUMBER = 0;

    private final Table.RowVisitor visitor;
    /** All rows before this key have been visited. */
    private byte[] position;

    private boolean wantsMore = true;

    private long markers;

    RocksScan(byte[] from, Table.RowVisitor visitor) {
        this.position = from;
        this.visitor = visitor;
    }

    /**
     * Scans up to {@code to}, and returns the key to continue from, or null. After a failure, another call resumes after the last visited
     * row.
     */
    byte[] until(RocksDB db, byte[] to) throws RocksDBException, IOException {
        while (wantsMore) {
            byte[] marker = iterate(db, to, Table.RowVisitor.MARKERS_PER_REPORT);
            if (marker == null) {
                break;
            }
            markers += Table.RowVisitor.MARKERS_PER_REPORT;
            // RocksDB does not guarantee the key of an iterator that gave up. That key therefore only bounds a second
            // pass, which skips no row.
            if (Arrays.compareUnsigned(marker, position) <= 0 || Arrays.compareUnsigned(marker, to) >= 0) {
                iterate(db, to, ANY_NUMBER);
                break;
            }
            iterate(db, Table.after(marker), ANY_NUMBER);
            if (wantsMore) {
                position = Table.after(marker);
                wantsMore = visitor.skipped(marker);
            }
        }
        return wantsMore ? null : position;
    }

    /** The number of deletion markers skipped in long runs. */
    long markers() {
        return markers;
    }

    /** Visits rows. Returns the key at which it gave up after {@code maxMarkers} consecutive markers, or null if it did not give up. */
    private byte[] iterate(RocksDB db, byte[] to, int maxMarkers) throws RocksDBException, IOException {
        try (Slice end = new Slice(to);
                ReadOptions bounded = new ReadOptions()
                        .setIterateUpperBound(end)
                        // Skips the files without rows of this kind, unless the scan spans several kinds.
                        .setAutoPrefixMode(true)
                        .setFillCache(visitor.fillsCache())
                        .setMaxSkippableInternalKeys(maxMarkers);
                RocksIterator iterator = db.newIterator(bounded)) {
            for (iterator.seek(position); iterator.isValid(); iterator.next()) {
                byte[] key = iterator.key();
                position = Table.after(key);
                wantsMore = visitor.visit(key, iterator.value());
                if (!wantsMore) {
                    return null;
                }
            }
            try {
                // A damaged block ends the loop just as the last row does.
                iterator.status();
                return null;
            } catch (RocksDBException e) {
                if (maxMarkers == ANY_NUMBER
                        || e.getStatus() == null
                        || e.getStatus().getCode() != Status.Code.Incomplete) {
                    throw e;
                }
                return iterator.key();
            }
        }
    }
}

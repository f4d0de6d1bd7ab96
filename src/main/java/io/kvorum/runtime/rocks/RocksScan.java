package io.kvorum.runtime.rocks;

import io.kvorum.port.Table;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/**
 * One {@link Table#scan} of RocksDB.
 *
 * <p>An iterator skips deletion markers internally, so after a bulk delete a single step can take very long. The scan
 * therefore limits how many markers a step may skip. At that limit it reports its progress to the visitor, which may
 * stop the scan.
 */
final class RocksScan {
    /** The value of RocksDB's {@code max_skippable_internal_keys} that disables the limit. */
    private static final int UNLIMITED = 0;

    private final Table.RowVisitor visitor;
    /** All rows before this key have been visited. */
    private byte[] position;

    /** False once the visitor has stopped the scan. */
    private boolean wantsMore = true;

    private long skippedMarkers;

    RocksScan(byte[] from, Table.RowVisitor visitor) {
        this.position = from;
        this.visitor = visitor;
    }

    /**
     * Scans up to {@code to}, exclusive. After a failure, another call resumes after the last visited row.
     *
     * @return the key to continue from if the visitor stopped the scan; null if no rows remain
     */
    byte[] scanTo(RocksDB db, byte[] to) throws RocksDBException, IOException {
        while (wantsMore) {
            Optional<byte[]> stoppedAt = iterate(db, to, Table.RowVisitor.MARKERS_PER_REPORT);
            if (stoppedAt.isEmpty()) {
                break;
            }
            byte[] marker = stoppedAt.get();
            skippedMarkers += Table.RowVisitor.MARKERS_PER_REPORT;
            // RocksDB does not guarantee the key of an iterator that hit the limit. So that key only bounds a second
            // pass, which skips no row.
            if (Arrays.compareUnsigned(marker, position) <= 0 || Arrays.compareUnsigned(marker, to) >= 0) {
                iterate(db, to, UNLIMITED);
                break;
            }
            iterate(db, Table.after(marker), UNLIMITED);
            if (wantsMore) {
                position = Table.after(marker);
                wantsMore = visitor.skipped(marker);
            }
        }
        return wantsMore ? null : position;
    }

    /** The number of deletion markers skipped in long runs. */
    long skippedMarkers() {
        return skippedMarkers;
    }

    /**
     * Visits rows from the current position, until the range ends, the visitor stops, or the marker limit is hit.
     *
     * @return the iterator's key if it hit the limit of consecutive deletion markers; otherwise empty
     */
    private Optional<byte[]> iterate(RocksDB db, byte[] to, int maxMarkers) throws RocksDBException, IOException {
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
                    return Optional.empty();
                }
            }
            try {
                // A damaged block ends the loop just as the last row does.
                iterator.status();
                return Optional.empty();
            } catch (RocksDBException e) {
                if (maxMarkers == UNLIMITED
                        || e.getStatus() == null
                        || e.getStatus().getCode() != Status.Code.Incomplete) {
                    throw e;
                }
                return Optional.of(iterator.key());
            }
        }
    }
}

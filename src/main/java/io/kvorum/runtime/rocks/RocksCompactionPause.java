package io.kvorum.runtime.rocks;

import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Implements {@link io.kvorum.port.Table#expectCompaction}. RocksDB compacts each flush with many deletion markers down to the last level,
 * so a cleanup would rewrite all hash rows once per flush. That rule cannot be turned off, so all automatic compactions are paused while no
 * level exceeds its size. Used by the thread that applies batches.
 */
final class RocksCompactionPause {
    /** The pause ends once scans have skipped this many deletion markers. An application that drains a queue skips them often. */
    static final int MAX_SCANNED_MARKERS = 1 << 20;

    private final AtomicLong scannedMarkers = new AtomicLong();
    private boolean isWanted;
    private boolean mayBePaused;

    void want(boolean wanted) {
        if (!isWanted) {
            scannedMarkers.set(0);
        }
        isWanted = wanted;
    }

    /** Callable from any thread. */
    void scanned(long markers) {
        scannedMarkers.addAndGet(markers);
    }

    void update(RocksDB db) throws RocksDBException {
        boolean pauses = isWanted
                && scannedMarkers.get() < MAX_SCANNED_MARKERS
                && db.getLongProperty("rocksdb.estimate-pending-compaction-bytes") == 0;
        if (pauses != mayBePaused) {
            // A failed call may still have taken effect.
            mayBePaused = true;
            db.setOptions(MutableColumnFamilyOptions.builder()
                    .setDisableAutoCompactions(pauses)
                    .build());
            mayBePaused = pauses;
        }
    }
}

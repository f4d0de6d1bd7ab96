package io.kvorum.storage.snapshot;

import io.kvorum.port.Disk;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.wal.SegmentScanner;
import io.kvorum.storage.wal.SegmentWriter;
import io.kvorum.storage.wal.SkipLog;
import io.kvorum.storage.wal.WalFormat;
import java.io.IOException;

/**
 * An incremental check that a start could read the snapshot and the log up to a given commit. It opens the files by
 * name, so it also notices one that was deleted or replaced. Writes may continue meanwhile, but a snapshot voids the
 * result. Runs only in the background.
 */
public final class LogCheck implements AutoCloseable {
    /** Small, because the log waits behind each step. */
    private static final int STEP_BYTES = 128 * 1024;

    private static final int ONE_LINE = 1;

    private final Disk disk;
    private final StorageSettings settings;
    private final SegmentWriter writer;
    private final long wantedCommit;
    private final boolean isSnapshotVerified;
    private SnapshotReader snapshot;
    private SegmentScanner scanner;

    /** The segment that was being written at the first step; 0 before it. */
    private long lastSegment;

    private long segment = 1;
    private long commit;
    private String damage;

    /**
     * Prepares a check without touching the disk.
     *
     * @param wantedCommit a commit that has been written. Later ones may be incomplete, and are not read
     * @param isSnapshotVerified whether the snapshot has just been written, so that only its header is needed
     */
    public LogCheck(
            Disk disk, StorageSettings settings, SegmentWriter writer, long wantedCommit, boolean isSnapshotVerified) {
        this.disk = disk;
        this.settings = settings;
        this.writer = writer;
        this.wantedCommit = wantedCommit;
        this.isSnapshotVerified = isSnapshotVerified;
    }

    /**
     * Reads the next piece, and returns true at the end or at the first damage.
     *
     * @throws IOException if a file exists but cannot be opened, which says nothing about its content
     */
    public boolean step() throws IOException {
        if (snapshot != null || scanner != null) {
            read();
        } else if (lastSegment == 0) {
            lastSegment = writer.segment();
            snapshot = disk.exists(SnapshotWriter.FILE)
                    ? SnapshotReader.toVerify(disk, SnapshotWriter.FILE, settings)
                    : null;
        } else if (disk.exists(WalFormat.segmentName(segment))) {
            scanner = new SegmentScanner(disk, segment, commit + 1, settings, record -> {}, new SkipLog(false));
        } else {
            damage = (segment == 1 ? SnapshotWriter.FILE + " or " : "") + WalFormat.segmentName(segment)
                    + " (the file is missing)";
        }
        return damage != null || segment > lastSegment;
    }

    private void read() {
        String file = snapshot != null ? SnapshotWriter.FILE : scanner.name();
        try {
            if (snapshot != null ? readSnapshot() : readSegment()) {
                close();
            }
        } catch (IOException | StorageException e) {
            damage = file + " (" + e.getMessage() + ")";
        }
    }

    private boolean readSnapshot() throws IOException {
        if (!snapshot.step(isSnapshotVerified ? ONE_LINE : STEP_BYTES) && !isSnapshotVerified) {
            return false;
        }
        segment = snapshot.firstSegment();
        commit = snapshot.commit();
        if (snapshot.damage() != null) {
            damage = snapshot.damage().toString();
        } else if (segment > lastSegment) {
            damage = SnapshotWriter.FILE + " (the file belongs to another log)";
        }
        return true;
    }

    private boolean readSegment() throws IOException {
        long stop = scanner.position() + STEP_BYTES;
        while (!scanner.step(ONE_LINE) && scanner.damage() == null && !hasReachedWantedCommit()) {
            if (scanner.position() >= stop) {
                return false;
            }
        }
        if (scanner.damage() != null) {
            damage = scanner.damage().toString();
        } else if (scanner.firstCommit() != commit + 1) {
            damage = "the log before " + scanner.name() + " (commit " + (commit + 1) + " is missing)";
        } else if (segment == lastSegment && !hasReachedWantedCommit()) {
            damage = scanner.name() + " (the file ends before commit " + wantedCommit + ")";
        }
        commit = scanner.lastCommit();
        segment++;
        return true;
    }

    private boolean hasReachedWantedCommit() {
        return segment == lastSegment && scanner.lastCommit() >= wantedCommit;
    }

    /** The place and kind of the damage, or null if none was found. */
    public String damage() {
        return damage;
    }

    /** Closes the file that is being read. */
    @Override
    public void close() throws IOException {
        if (snapshot != null) {
            snapshot.close();
            snapshot = null;
        }
        if (scanner != null) {
            scanner.close();
            scanner = null;
        }
    }
}

package io.kvorum.storage.wal;

import io.kvorum.port.Clock;
import io.kvorum.port.Disk;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.Durable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Repairs the end of the log at startup, before anything is appended to it. Background thread only.
 *
 * <p>After a failed fsync, the page cache may hold a last batch that never reached the disk, in pages that are marked
 * clean. A new fsync would then report success without writing anything. The repair therefore rewrites the bytes that
 * were read, and fsyncs them. If the power fails at any step, the log remains as readable as before.
 */
public final class TailRepair {
    private static final int CHUNK = 256 * 1024;

    private final Disk disk;
    private final Clock clock;
    private final StorageSettings settings;
    private final int level;
    private final boolean lostWrites;
    private final List<String> notices = new ArrayList<>();

    /**
     * Prepares a repair.
     *
     * @param level the data directory's format level
     * @param lostWrites whether the log is known to have lost acknowledged writes, which the notices must not deny
     */
    public TailRepair(Disk disk, Clock clock, StorageSettings settings, int level, boolean lostWrites) {
        this.disk = disk;
        this.clock = clock;
        this.settings = settings;
        this.level = level;
        this.lostWrites = lostWrites;
    }

    /** Starts a new log. */
    public SegmentWriter create(long segment, long lastCommit) throws IOException {
        return SegmentWriter.create(disk, clock, settings, level, segment, lastCommit);
    }

    /**
     * Repairs the last segment.
     *
     * @param lastCommit the last complete batch in the log
     * @param proven whether a clean shutdown proves that everything is durable
     * @return a writer that continues the log
     */
    public SegmentWriter repair(SegmentScanner last, long lastCommit, boolean proven) throws IOException {
        if (!last.headerRead()) {
            notices.add("Removed " + last.name() + ", which was incomplete ("
                    + last.damage().reason()
                    + ") because the node went down while creating it"
                    + noLossClaim());
            disk.delete(last.name());
            Durable.syncDirectory(disk);
            return create(last.segment(), lastCommit);
        }
        WalFormat.Commit closing = last.closingCommit();
        long end = last.goodEnd();
        if (!proven) {
            try (DiskFile file = disk.open(last.name())) {
                truncateTail(file, last);
                rewriteTail(file, last);
                if (closing != null) {
                    byte[] line = closing.line();
                    file.write(
                            end,
                            ByteBuffer.allocate(line.length + 1)
                                    .put(line)
                                    .put((byte) '\n')
                                    .flip());
                    end += line.length + 1L;
                }
                Durable.sync(file, last.name());
            }
        }
        return SegmentWriter.resume(
                disk,
                clock,
                settings,
                level,
                last.segment(),
                end,
                closing == null ? lastCommit : closing.number(),
                closing != null || last.hasBatches());
    }

    private void truncateTail(DiskFile file, SegmentScanner last) throws IOException {
        if (last.damage() == null) {
            // Drop the preallocated empty lines, because it is unknown how many of them reached the disk.
            file.truncate(last.goodEnd());
            return;
        }
        WalFormat.Commit closing = last.closingCommit();
        String kept = closing == null
                ? ""
                : ", and recovered " + closing.records() + (closing.records() == 1 ? " record" : " records")
                        + " from the incomplete batch";
        notices.add("Truncated " + last.name() + " at byte " + last.goodEnd() + " after an interrupted write" + kept
                + (settings.fsync() == FsyncPolicy.ALWAYS
                        ? noLossClaim()
                        : ". Acknowledged writes may have been lost, because wal.fsync is not \"always\""));
        file.truncate(last.goodEnd());
        // Sync before writing past the cut, so that a crash cannot bring the truncated part back after new bytes.
        Durable.sync(file, last.name());
    }

    private String noLossClaim() {
        return lostWrites ? "" : ". No acknowledged writes were lost, unless the disk corrupted the file";
    }

    private void rewriteTail(DiskFile file, SegmentScanner last) throws IOException {
        try (InputStream in = disk.read(last.name())) {
            long at = last.unprovenStart();
            in.skipNBytes(at);
            while (at < last.goodEnd()) {
                byte[] chunk = in.readNBytes((int) Math.min(CHUNK, last.goodEnd() - at));
                if (chunk.length == 0) {
                    throw new EOFException(last.name() + " became shorter while it was being read");
                }
                file.write(at, ByteBuffer.wrap(chunk));
                at += chunk.length;
            }
        }
    }

    /** Returns messages for the operator about what was repaired. */
    public List<String> notices() {
        return notices;
    }
}

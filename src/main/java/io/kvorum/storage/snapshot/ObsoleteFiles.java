package io.kvorum.storage.snapshot;

import io.kvorum.port.Disk;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.storage.wal.WalFormat;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Gradually deletes the files that a new snapshot has made obsolete, while writes continue. These are the old log
 * segments and the previous snapshot, which is already unlinked but still held open.
 *
 * <p>A file system takes up to half a millisecond for each megabyte that it frees, without a break, and keeps a
 * processor and its journal busy meanwhile. Each file is therefore truncated in steps until little is left. A crash in
 * between leaves segments that the next start deletes, and the unlinked snapshot disappears with the process. Any
 * subset of the segments may remain, because the new snapshot contains all of them.
 */
public final class ObsoleteFiles {
    private static final long MAX_AT_ONCE = 1 << 20;
    /** Even a small file is removed in this many steps. */
    private static final int MIN_PIECES = 8;

    private final Disk disk;
    private final PacedBackground background;
    private final long firstSegment;
    private final Consumer<String> notices;

    // Once the release has started, the following fields belong to the background thread.
    private final Deque<String> segments = new ArrayDeque<>();
    /** Segments that could not be deleted, and why. */
    private final List<String> left = new ArrayList<>();
    /** The file that is being truncated, or null between files. */
    private DiskFile file;
    /** The name of that file, or null for the unlinked snapshot. */
    private String name;
    /** The bytes to cut off in each step, or 0 if not yet determined. */
    private long piece;

    /**
     * Prepares to delete the segments before {@code firstSegment}.
     *
     * @param firstSegment the first segment that the snapshot does not contain
     * @param notices receives one message that lists all segments that could not be deleted
     */
    ObsoleteFiles(Disk disk, PacedBackground background, long firstSegment, Consumer<String> notices) {
        this.disk = disk;
        this.background = background;
        this.firstSegment = firstSegment;
        this.notices = notices;
    }

    /**
     * Deletes the segments before {@code firstSegment} without pacing, for when no write waits for the disk. Background
     * thread only.
     *
     * @param notices receives one message that lists all segments that could not be deleted
     */
    public static void deleteSegmentsBefore(Disk disk, long firstSegment, Consumer<String> notices) throws IOException {
        List<String> left = new ArrayList<>();
        for (String name : segmentsBefore(disk, firstSegment)) {
            delete(disk, name, left);
        }
        tellOf(left, notices);
    }

    /**
     * Deletes a segment or notes the failure, so that one undeletable segment does not keep the others from being
     * deleted.
     */
    private static void delete(Disk disk, String name, List<String> left) {
        try {
            disk.delete(name);
        } catch (IOException e) {
            left.add(name + " (" + e.getMessage() + ")");
        }
    }

    private static void tellOf(List<String> left, Consumer<String> notices) {
        if (!left.isEmpty()) {
            notices.accept("Could not delete old write-ahead log segments: " + String.join(", ", left)
                    + ". The node will try again after the next snapshot");
        }
    }

    private static List<String> segmentsBefore(Disk disk, long firstSegment) throws IOException {
        List<String> names = new ArrayList<>();
        for (String name : disk.list()) {
            long segment = WalFormat.segmentNumber(name);
            if (segment > 0 && segment < firstSegment) {
                names.add(name);
            }
        }
        return names;
    }

    /**
     * Starts the deletion, whose steps interleave with the log's writes.
     *
     * @param snapshotOrNull the previous snapshot, whose unlinking must be durable. This method closes it eventually
     * @param done called when all deletable files are gone. The next snapshot and the next start retry the others
     */
    void release(DiskFile snapshotOrNull, Runnable done) {
        file = snapshotOrNull;
        background.run(
                () -> segments.addAll(segmentsBefore(disk, firstSegment)),
                begun -> next(done),
                notListed -> giveUp(done));
    }

    private void next(Runnable done) {
        background.run(
                this::shorten,
                gone -> {
                    if (gone) {
                        tellOf(left, notices);
                        done.run();
                    } else {
                        next(done);
                    }
                },
                stopped -> giveUp(done));
    }

    private void giveUp(Runnable done) {
        background.runLast(
                () -> {
                    close();
                    return null;
                },
                done);
    }

    /** Truncates the current file by one step, or removes it if little is left. Returns true when no file remains. */
    private boolean shorten() {
        if (file == null) {
            name = segments.poll();
            if (name == null) {
                return true;
            }
        }
        if (!takePiece()) {
            remove();
        }
        return false;
    }

    private boolean takePiece() {
        try {
            if (file == null) {
                file = disk.open(name);
            }
            long length = file.size();
            if (piece == 0) {
                piece = Math.max(1, Math.min(MAX_AT_ONCE, length / MIN_PIECES));
            }
            if (length > piece) {
                file.truncate(length - piece);
                return true;
            }
        } catch (IOException e) {
            // A file that cannot be truncated can usually still be deleted whole, which just takes longer.
        }
        return false;
    }

    private void remove() {
        close();
        if (name != null) {
            delete(disk, name, left);
        }
    }

    private void close() {
        piece = 0;
        if (file == null) {
            return;
        }
        try {
            file.close();
        } catch (IOException e) {
            // The file's content is no longer needed.
        }
        file = null;
    }
}

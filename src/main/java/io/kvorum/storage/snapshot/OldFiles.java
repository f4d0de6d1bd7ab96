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
 * Gives back the room of what a snapshot in place has made superfluous, while writes go on: the snapshot before, whose name
 * is gone and which is only held open, and the segments. A file system takes up to half a millisecond for each megabyte that
 * it gives back, in one go, and keeps a processor and its own journal busy meanwhile. So files are shortened from their end
 * until little is left. A crash in between leaves segments that the next start deletes; the snapshot has no name any more and
 * goes with the process. Any of the segments may be left: the snapshot in place holds what is in all of them.
 */
public final class OldFiles {
    private static final long MAX_AT_ONCE = 1 << 20;
    /** A small file too goes in so many steps. */
    private static final int MIN_PIECES = 8;

    private final Disk disk;
    private final PacedBackground background;
    private final long firstSegment;
    private final Consumer<String> notices;

    // Of the background, once it has begun.
    private final Deque<String> segments = new ArrayDeque<>();
    /** Segments that could not be deleted, and why. */
    private final List<String> left = new ArrayList<>();
    /** The file that is being shortened, null between two. */
    private DiskFile file;
    /** Its name, null when it has none. */
    private String name;
    /** Bytes to take off at a time, 0 when that is not settled yet. */
    private long piece;

    /**
     * Segments before this one are old.
     *
     * @param firstSegment the first that the snapshot does not contain
     * @param notices told once of all that cannot be deleted
     */
    OldFiles(Disk disk, PacedBackground background, long firstSegment, Consumer<String> notices) {
        this.disk = disk;
        this.background = background;
        this.firstSegment = firstSegment;
        this.notices = notices;
    }

    /**
     * Deletes the segments before this one at once, while nobody waits for the disk. Background only.
     *
     * @param notices told once of all that cannot be deleted
     */
    public static void deleteSegmentsBefore(Disk disk, long firstSegment, Consumer<String> notices) throws IOException {
        List<String> left = new ArrayList<>();
        for (String name : segmentsBefore(disk, firstSegment)) {
            delete(disk, name, left);
        }
        tellOf(left, notices);
    }

    /** One that stays must not keep the others. */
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
     * Begins; what is written meanwhile goes in between.
     *
     * @param snapshotOrNull the snapshot before, which is closed in the end; the loss of its name is durable
     * @param done called when all are gone that can be deleted: the next snapshot and the next start try the others again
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

    /** Takes a piece off the end of a file, or removes it when little is left; true when there is none any more. */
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
            // What cannot be shortened can mostly be removed whole, which takes longer.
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
            // Nobody needs what is in it.
        }
        file = null;
    }
}

package io.kvorum.storage.wal;

import io.kvorum.port.Clock;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.port.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Preallocates space after the log's last batch, by filling it with newlines. */
final class EmptyLines {
    private static final byte[] PIECE = piece(64 * 1024);
    private static final long PAUSE_NANOS = 1_000_000_000;

    private final Clock clock;
    private volatile long nextTry;

    EmptyLines(Clock clock) {
        this.clock = clock;
        this.nextTry = clock.nanoTime();
    }

    private static byte[] piece(int length) {
        byte[] lines = new byte[length];
        Arrays.fill(lines, (byte) '\n');
        return lines;
    }

    /**
     * Returns false for a second after preallocation hit a full disk. The log works without it, and each attempt costs
     * an fsync.
     */
    boolean mayTry() {
        return clock.nanoTime() - nextTry >= 0;
    }

    /**
     * Extends the file, without an fsync. If the disk fills up, the whole extension is removed again. Background thread
     * only.
     *
     * @param from the file's current length
     * @return the file's new length
     */
    long write(DiskFile file, long from, long to) throws IOException {
        long end = from;
        try {
            while (end < to) {
                int length = (int) Math.min(PIECE.length, to - end);
                file.write(end, ByteBuffer.wrap(PIECE, 0, length));
                end += length;
            }
        } catch (DiskFullException e) {
            nextTry = clock.nanoTime() + PAUSE_NANOS;
            file.truncate(from);
            end = from;
        }
        return end;
    }
}

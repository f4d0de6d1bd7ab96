package io.kvorum.storage.wal;

import io.kvorum.port.Clock;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.port.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The space behind the log's last batch. */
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

    /** Not for a second after the disk had no room for any: the log works without, and each try costs it an fsync. */
    boolean mayTry() {
        return clock.nanoTime() - nextTry >= 0;
    }

    /**
     * Makes the file longer; nothing of that is on disk yet. A disk without room for all of it is left with none. Background only.
     *
     * @param from length of the file
     * @return its length afterwards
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

package io.kvorum.storage.wal;

import io.kvorum.json.fast.ByteScan;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * A reader of lines and their file offsets, whose memory use is bounded by the longest line. A line that exceeds the
 * limit, or that the end of the file cuts off before its newline, is reported as not {@link #whole()}.
 */
public final class LineReader implements AutoCloseable {
    private static final int CHUNK = 64 * 1024;
    /** A small first buffer, which is enough for most small files. */
    private static final int FIRST_CHUNK = 4 * 1024;

    private static final byte[] NONE = new byte[0];

    private final InputStream in;
    private final int maxLine;
    private byte[] chunk = new byte[FIRST_CHUNK];
    private int chunkAt;
    private int chunkEnd;

    private byte[] partial = new byte[256];
    private int partialLength;

    /** The array that holds the current line: {@code chunk}, or {@code partial} if the line spans several chunks. */
    private byte[] bytes = NONE;

    private int from;
    private int to;
    private boolean whole;
    private long offset;
    private long end;

    public LineReader(InputStream in, int maxLine) {
        this.in = in;
        this.maxLine = maxLine;
    }

    /** Moves to the next line; false at the end of the file. */
    public boolean next() throws IOException {
        offset = end;
        partialLength = 0;
        boolean tooLong = false;
        while (true) {
            if (chunkAt == chunkEnd) {
                if (chunkEnd == chunk.length && chunkEnd < CHUNK) {
                    chunk = new byte[CHUNK];
                }
                chunkAt = 0;
                chunkEnd = Math.max(0, in.read(chunk));
                if (chunkEnd == 0) {
                    whole = false;
                    lies(partial, 0, tooLong ? 0 : partialLength);
                    return end > offset;
                }
            }
            int start = chunkAt;
            int stop = ByteScan.indexOf(chunk, start, chunkEnd, (byte) '\n');
            boolean atNewline = stop < chunkEnd;
            tooLong = tooLong || partialLength + (stop - start) > maxLine;
            boolean inOneChunk = atNewline && partialLength == 0;
            if (!tooLong && !inOneChunk) {
                keep(stop);
            }
            end += stop - start;
            chunkAt = stop;
            if (atNewline) {
                chunkAt++;
                end++;
                whole = !tooLong;
                if (tooLong) {
                    lies(NONE, 0, 0);
                } else if (inOneChunk) {
                    lies(chunk, start, stop);
                } else {
                    lies(partial, 0, partialLength);
                }
                return true;
            }
        }
    }

    private void lies(byte[] where, int start, int stop) {
        bytes = where;
        from = start;
        to = stop;
    }

    private void keep(int stop) {
        int needed = partialLength + stop - chunkAt;
        if (needed > partial.length) {
            partial = Arrays.copyOf(partial, (int) Math.min(maxLine, Math.max(needed, partial.length * 2L)));
        }
        System.arraycopy(chunk, chunkAt, partial, partialLength, stop - chunkAt);
        partialLength = needed;
    }

    /** Returns a copy of the line without its newline. For a line that is not whole, returns as much as was kept. */
    public byte[] line() {
        return Arrays.copyOfRange(bytes, from, to);
    }

    /** Length of {@link #line}. */
    public int length() {
        return to - from;
    }

    /**
     * Returns the array that holds the line between {@link #from} and {@link #to}. Valid until the next line is read.
     */
    public byte[] bytes() {
        return bytes;
    }

    public int from() {
        return from;
    }

    int to() {
        return to;
    }

    /** Whether the line has its newline and is not longer than the limit. */
    public boolean whole() {
        return whole;
    }

    /** Returns the file offset of the line. */
    public long offset() {
        return offset;
    }

    /** Returns the file offset of the next line. */
    public long end() {
        return end;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}

package io.kvorum.cli.entry;

import io.kvorum.json.fast.ByteScan;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** The lines of a stream as bytes, each in bounded memory. */
public final class Lines implements Closeable {
    /** Far above a node's value size limit, even in base64. */
    private static final int MAX_BYTES = 256 << 20;

    private final InputStream in;
    private final int max;
    private final byte[] buffer = new byte[64 * 1024];
    private int at;
    private int end;
    private long number;
    private boolean whole;

    public Lines(InputStream in) {
        this(in, MAX_BYTES);
    }

    public Lines(InputStream in, int max) {
        this.in = in;
        this.max = max;
    }

    /** The next line without its newline, or null at the end. An overlong line is truncated. */
    public byte[] next() throws IOException {
        whole = false;
        if (!fill()) {
            return null;
        }
        number++;
        byte[] first = nextPiece(max + 1);
        if (whole) {
            return first;
        }
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        line.writeBytes(first);
        while (!whole && fill()) {
            line.writeBytes(nextPiece(max + 1 - line.size()));
        }
        return line.toByteArray();
    }

    /** Consumes the buffered part of the line, and returns at most {@code room} bytes of it. */
    private byte[] nextPiece(int room) {
        int from = at;
        int to = ByteScan.indexOf(buffer, from, end, (byte) '\n');
        whole = to < end;
        at = whole ? to + 1 : to;
        return Arrays.copyOfRange(buffer, from, from + Math.min(to - from, room));
    }

    private boolean fill() throws IOException {
        if (at == end) {
            at = 0;
            end = Math.max(0, in.read(buffer));
        }
        return at < end;
    }

    /** The number of the last line read, counted from 1. */
    public long number() {
        return number;
    }

    /** Whether the last line read ended with a newline. */
    public boolean ended() {
        return whole;
    }

    public boolean tooLong(byte[] line) {
        return line.length > max;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}

package io.kvorum.cli.transfer;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;

/** The lines of a stream as bytes, each in bounded memory. */
final class Lines implements Closeable {
    /** Far above what a node takes for a value, in base64 too. */
    private static final int MAX_BYTES = 256 << 20;

    private final InputStream in;
    private final int max;
    private final byte[] buffer = new byte[64 * 1024];
    private int at;
    private int end;
    private long number;
    private boolean whole;

    Lines(InputStream in) {
        this(in, MAX_BYTES);
    }

    Lines(InputStream in, int max) {
        this.in = in;
        this.max = max;
    }

    /** The next line without its end; null after the last. One that is too long comes cut short. */
    byte[] next() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        whole = false;
        boolean any = false;
        while (!whole && fill()) {
            any = true;
            int from = at;
            while (at < end && buffer[at] != '\n') {
                at++;
            }
            line.write(buffer, from, Math.min(at - from, max + 1 - line.size()));
            if (at < end) {
                at++;
                whole = true;
            }
        }
        if (!any) {
            return null;
        }
        number++;
        return line.toByteArray();
    }

    private boolean fill() throws IOException {
        if (at == end) {
            at = 0;
            end = Math.max(0, in.read(buffer));
        }
        return at < end;
    }

    /** Of the line that was read last, counted from 1. */
    long number() {
        return number;
    }

    /** Whether the line that was read last had its end. */
    boolean ended() {
        return whole;
    }

    boolean tooLong(byte[] line) {
        return line.length > max;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}

package io.kvorum.cli.entry;

import io.kvorum.json.fast.ByteScan;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;

/**
 * A gzip stream in which each write is a member of its own (RFC 1952), here called a block. Any gzip reads it. An empty extra field
 * marks each block, so that the last one can be read alone, and the file can be told from one that a user has compressed.
 */
public final class GzipBlocks extends OutputStream {
    /** The header of a member, with its extra field "KV". */
    private static final byte[] HEADER = {0x1f, (byte) 0x8b, 8, 4, 0, 0, 0, 0, 0, (byte) 0xff, 4, 0, 'K', 'V', 0, 0};

    private static final int TRAILER_BYTES = 2 * Integer.BYTES;

    private final OutputStream out;
    private byte[] block = new byte[64 << 10];

    /** @param out is not closed by this stream */
    public GzipBlocks(OutputStream out) {
        this.out = out;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        int end = deflate(bytes, from, length);
        CRC32 crc = new CRC32();
        crc.update(bytes, from, length);
        ByteBuffer.wrap(block)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(HEADER)
                .putInt(end, (int) crc.getValue())
                .putInt(end + Integer.BYTES, length);
        out.write(block, 0, end + TRAILER_BYTES);
    }

    /** Compresses into the block after its header, and returns where the trailer goes. */
    private int deflate(byte[] bytes, int from, int length) {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
        try {
            deflater.setInput(bytes, from, length);
            deflater.finish();
            int end = HEADER.length;
            while (!deflater.finished()) {
                if (end + TRAILER_BYTES == block.length) {
                    block = Arrays.copyOf(block, 2 * block.length);
                }
                end += deflater.deflate(block, end, block.length - TRAILER_BYTES - end);
            }
            return end;
        } finally {
            deflater.end();
        }
    }

    @Override
    public void flush() throws IOException {
        out.flush();
    }

    /** Whether the file begins with a block. */
    public static boolean isFormatOf(FileChannel file) throws IOException {
        return Arrays.equals(ResumePoint.read(file, 0, HEADER.length), HEADER);
    }

    /** Whether another program has compressed the file. */
    public static boolean isOtherGzip(FileChannel file) throws IOException {
        return Arrays.equals(ResumePoint.read(file, 0, 2), Arrays.copyOf(HEADER, 2)) && !isFormatOf(file);
    }

    /** The content of the last block that begins in these final bytes of a file. */
    public static byte[] lastContent(byte[] tail) throws IOException {
        for (int at = tail.length - HEADER.length; at >= 0; at--) {
            if (ByteScan.hasAt(tail, at, HEADER)) {
                try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(tail, at, tail.length - at))) {
                    return in.readAllBytes();
                }
            }
        }
        throw new EOFException("the last block is missing");
    }
}

package io.kvorum.cli.entry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ReaderInputStream;

/**
 * Converts a text file to UTF-8. A byte order mark names its encoding. Other encodings look alike, so the user must name them: a wrong
 * guess would store the wrong characters.
 */
public final class TextSource {
    private static final int BUFFER_BYTES = 1 << 16;

    private TextSource() {}

    /**
     * Returns the text as valid UTF-8. A read fails at a byte that the encoding does not allow, and names its line.
     *
     * @param encoding that of a text without a mark; null for UTF-8
     */
    public static BufferedInputStream utf8(InputStream in, Charset encoding) throws IOException {
        BOMInputStream text = withoutMark(in);
        Charset charset = Charsets.toCharset(text.getBOMCharsetName(), Charsets.toCharset(encoding, UTF_8));
        return new BufferedInputStream(ReaderInputStream.builder()
                .setReader(new StrictReader(text, charset))
                .setCharset(UTF_8)
                .get());
    }

    /** Opens a file that Kvorum wrote. Its bytes stay as they are, so that a damaged line can be named, unless a shell has recoded it. */
    public static BufferedInputStream ownFile(InputStream in) throws IOException {
        BufferedInputStream source = uncompressed(in);
        source.mark(BUFFER_BYTES);
        boolean hasMark = withoutMark(source).hasBOM();
        source.reset();
        return hasMark ? utf8(source, null) : source;
    }

    private static BOMInputStream withoutMark(InputStream in) throws IOException {
        return BOMInputStream.builder()
                .setInputStream(in)
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get();
    }

    /** Removes gzip compression, and refuses a spreadsheet. */
    public static BufferedInputStream uncompressed(InputStream in) throws IOException {
        BufferedInputStream source = new BufferedInputStream(in, BUFFER_BYTES);
        String magic = HexFormat.of().formatHex(peek(source, 4));
        if (magic.equals("504b0304") || magic.equals("d0cf11e0")) {
            throw new IOException("the file is a spreadsheet or an archive, not text. Save the sheet as \"CSV UTF-8\"");
        }
        return magic.startsWith("1f8b")
                ? uncompressed(new GZIPInputStream(new NeverIdle(source), BUFFER_BYTES))
                : source;
    }

    /** Peeks at the text of the first bytes. Its last character may be cut off. */
    public static String head(BufferedInputStream source, int bytes) throws IOException {
        return new String(peek(source, bytes), UTF_8);
    }

    private static byte[] peek(BufferedInputStream source, int bytes) throws IOException {
        source.mark(bytes);
        byte[] head = source.readNBytes(bytes);
        source.reset();
        return head;
    }

    /** Before Java 23, a gzip stream ends after any member at which its source has nothing available, as a pipe may at any time. */
    private static final class NeverIdle extends FilterInputStream {
        NeverIdle(InputStream in) {
            super(in);
        }

        @Override
        public int available() {
            return 1;
        }
    }
}

package io.kvorum.cli.entry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;

/**
 * Decodes text, and names the line of the first invalid byte. The JDK's own error has no position, so the decoder marks the place instead.
 */
final class StrictReader extends Reader {
    /** The second half of a surrogate pair, which valid text never has alone. */
    private static final char INVALID = Character.MAX_LOW_SURROGATE;

    private final Reader decoded;
    private final Charset charset;
    private long line = 1;
    private char previous;

    StrictReader(InputStream in, Charset charset) {
        this.charset = charset;
        this.decoded = new InputStreamReader(
                in,
                charset.newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .onUnmappableCharacter(CodingErrorAction.REPLACE)
                        .replaceWith(String.valueOf(INVALID)));
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        int count = decoded.read(into, offset, length);
        for (int i = offset; i < offset + count; i++) {
            char c = into[i];
            if (c == INVALID && !Character.isHighSurrogate(previous)) {
                throw invalidLine();
            }
            if (c == '\r' || (c == '\n' && previous != '\r')) {
                line++;
            }
            previous = c;
        }
        return count;
    }

    private IOException invalidLine() {
        String otherwise = charset.equals(UTF_8)
                ? ". If the whole file is in another encoding, specify that, for example --encoding windows-1252"
                : "";
        return new IOException("line " + line + " is not valid " + charset
                + ". Nothing from that line on was written, and some earlier lines may be missing too. Correct it, and run"
                + " the command again" + otherwise);
    }

    @Override
    public void close() throws IOException {
        decoded.close();
    }
}

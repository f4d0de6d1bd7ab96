package io.kvorum.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Escapes control characters, so that a terminal does not interpret them. The escapes are those of JSON, so JSON output keeps its meaning.
 * Invalid UTF-8 bytes are shown like {@code \x9b}, because some terminals interpret those too.
 */
final class TerminalOutput extends FilterOutputStream {
    /** All control characters except newline and tab. */
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}\\x80-\\x9f&&[^\\n\\t]]");

    private final CharsetDecoder decoder = UTF_8.newDecoder();
    /** The beginning of a character whose rest may come with the next write. */
    private ByteBuffer pending = ByteBuffer.allocate(0);

    TerminalOutput(OutputStream out) {
        super(out);
    }

    /** The text with its control characters as escapes. */
    static String visible(String text) {
        return CONTROL.matcher(text)
                .replaceAll(found ->
                        "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        pending = ByteBuffer.allocate(pending.remaining() + length)
                .put(pending)
                .put(bytes, from, length)
                .flip();
        show(false);
    }

    @Override
    public void flush() throws IOException {
        show(true);
        out.flush();
    }

    private void show(boolean isEnd) throws IOException {
        StringBuilder text = new StringBuilder();
        CharBuffer chars = CharBuffer.allocate(pending.remaining());
        CoderResult result;
        do {
            result = decoder.reset().decode(pending, chars.clear(), isEnd);
            text.append(chars.flip());
            for (int i = 0; result.isError() && i < result.length(); i++) {
                text.append("\\x").append(HexFormat.of().toHexDigits(pending.get()));
            }
        } while (result.isError());
        // CRLF is an ordinary line ending, both in users' text and in what Java prints on Windows.
        out.write(visible(text.toString().replace("\r\n", "\n")).getBytes(UTF_8));
    }
}

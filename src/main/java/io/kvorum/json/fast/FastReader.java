package io.kvorum.json.fast;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * A position in JSON bytes, with the steps that read a literal, number, string or document there. A subclass knows one
 * format, and calls these steps in the order of the format's members. It inherits the position, so reading allocates no
 * second object.
 *
 * <p>No step skips white space or says why it failed. A step that fails either returns null, false or a negative
 * number, or throws {@link NotFast}. The position is then undefined, except that {@code took} leaves it unchanged. Used
 * by one thread.
 */
public abstract class FastReader {
    /** Any number with this many digits fits into a {@code long}. */
    private static final int MAX_DIGITS = 18;

    private static final byte[] NONE = {};

    protected byte[] json;

    /** The index of the next byte to read. */
    protected int at;

    /** The index after the last byte of the input. */
    protected int to;

    /** Shared by all strings with escapes, because each needs space for the whole rest of the input until its end is found. */
    private byte[] scratch = NONE;

    private boolean canonical;

    /** Signals input that is left to the parser. It has no stack trace, which would cost more than the parser that takes over. */
    protected static final class NotFast extends RuntimeException {
        private static final long serialVersionUID = 1;

        private NotFast() {
            super("the JSON is not in the canonical format", null, false, false);
        }
    }

    protected static void require(boolean asExpected) {
        if (!asExpected) {
            throw new NotFast();
        }
    }

    protected final void begin(byte[] bytes, int from, int end) {
        json = bytes;
        at = from;
        to = end;
    }

    protected final boolean isNext(char expected) {
        return at < to && json[at] == expected;
    }

    /** Skips the expected character if it comes next, and returns whether it did. */
    protected final boolean took(char expected) {
        boolean isThere = isNext(expected);
        at += isThere ? 1 : 0;
        return isThere;
    }

    /** Skips the expected bytes if they come next, and returns whether they did. */
    protected final boolean took(byte[] expected) {
        boolean isThere = at <= to - expected.length && ByteScan.hasAt(json, at, expected);
        at += isThere ? expected.length : 0;
        return isThere;
    }

    protected final Boolean flagOrNull() {
        return took(FastDocument.TRUE) ? Boolean.TRUE : took(FastDocument.FALSE) ? Boolean.FALSE : null;
    }

    /** Reads an integer without a sign or a leading zero; returns a negative number for anything else. */
    protected final long numberOrNegative() {
        int from = at;
        long number = 0;
        while (at < to && json[at] >= '0' && json[at] <= '9') {
            number = 10 * number + (json[at++] - '0');
        }
        int digits = at - from;
        return digits == 1 || (digits > 1 && digits <= MAX_DIGITS && json[from] != '0') ? number : -1;
    }

    protected final long number() {
        long number = numberOrNegative();
        require(number >= 0);
        return number;
    }

    /**
     * Checks a value of any kind with {@link FastDocument}, and returns a copy of its bytes. The check ignores
     * {@link #to}, so the input must extend to the end of the byte array.
     */
    protected final byte[] documentOrNull() {
        int from = at;
        at = FastDocument.end(json, from);
        return at == FastDocument.NOT_FAST ? null : Arrays.copyOfRange(json, from, at);
    }

    /** Reads a string with both its quotes. */
    protected final String string() {
        require(took('"'));
        int from = at;
        String text =
                skipAscii() ? asciiText(from, at) : new String(required(decodedOrNull(from)), StandardCharsets.UTF_8);
        at++;
        return text;
    }

    /** Reads a string with both its quotes, and returns its text in UTF-8. */
    protected final byte[] utf8OrNull() {
        int from = at + 1;
        byte[] text = !took('"') ? null : skipAscii() ? Arrays.copyOfRange(json, from, at) : decodedOrNull(from);
        return text != null && took('"') ? text : null;
    }

    /** Advances over printable ASCII that needs no escape, and returns whether a quote follows. */
    protected final boolean skipAscii() {
        at = ByteScan.plainEnd(json, at, to);
        return isNext('"');
    }

    protected final String asciiText(int from, int end) {
        return new String(json, from, end - from, StandardCharsets.ISO_8859_1);
    }

    protected static byte[] required(byte[] bytesOrNull) {
        require(bytesOrNull != null);
        return bytesOrNull;
    }

    /**
     * Reads the rest of a string at which {@link #skipAscii} has stopped, up to its closing quote.
     *
     * @param from the index after the opening quote
     * @return the whole text in UTF-8; null if the string is malformed, is not valid Unicode, or does not end
     */
    protected final byte[] decodedOrNull(int from) {
        canonical = true;
        int asciiEnd = at;
        at = ByteScan.verbatimEnd(json, asciiEnd, to);
        if (at == to) {
            return null;
        }
        byte[] text = json[at] == '"' ? Arrays.copyOfRange(json, from, at) : unescapedOrNull(from);
        return text != null && Utf8.isValid(json, asciiEnd, at) ? text : null;
    }

    private byte[] unescapedOrNull(int from) {
        if (scratch.length < to - from) {
            scratch = new byte[to - from];
        }
        byte[] text = scratch;
        int length = 0;
        int next = from;
        while (true) {
            int stop = ByteScan.copyVerbatim(json, next, to, text, length);
            length += stop - next;
            if (stop < to && json[stop] == '"') {
                at = stop;
                return Arrays.copyOf(text, length);
            }
            int meant = Escapes.codePointAt(json, stop, to);
            if (meant < 0) {
                return null;
            }
            canonical &= Escapes.isCanonical(json, stop, meant);
            length = Utf8.put(meant, text, length);
            next = stop + Escapes.length(json, stop, meant);
        }
    }

    /** Decodes base64 from after an opening quote up to the closing quote. An escape in the string counts as malformed. */
    protected final byte[] base64() {
        int from = at;
        at = ByteScan.indexOf(json, from, to, (byte) '"');
        byte[] bytes = required(at == to ? null : Base64Runs.decodeOrNull(json, from, at));
        // Only the last group can be spelled in several ways: its padding may be missing, and its spare bits may be
        // set.
        int groups = bytes.length / Base64Runs.GROUP_BYTES;
        byte[] last =
                Base64.getEncoder().encode(Arrays.copyOfRange(bytes, groups * Base64Runs.GROUP_BYTES, bytes.length));
        canonical = Arrays.equals(json, from + groups * Base64Runs.GROUP_LETTERS, at, last, 0, last.length);
        return bytes;
    }

    /** Whether the string that {@link #decodedOrNull} or {@link #base64} read last was spelled as {@link FastJson} spells a value. */
    protected final boolean wasCanonical() {
        return canonical;
    }
}

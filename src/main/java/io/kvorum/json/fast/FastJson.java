package io.kvorum.json.fast;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Bytes of JSON in the making, without a generator: values go from bytes to bytes. All is spelt as Jackson's generator spells it, because
 * the lines of released builds were written by that. Used by one thread.
 */
public final class FastJson {

    private static final int LONGEST_NUMBER = 19;
    private static final int MIN = 64;

    private byte[] bytes;
    private int at;

    public FastJson(int expectedLength) {
        bytes = new byte[expectedLength];
    }

    /** The bytes of a constant piece of JSON. */
    public static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Room for so many bytes of values, as base64 or as text with some escapes. */
    public static int capacityFor(long valueBytes) {
        return (int) Math.min(valueBytes + valueBytes / 3, Integer.MAX_VALUE / 2);
    }

    /** What was put; nothing may be put any more. */
    public byte[] toBytes() {
        return at == bytes.length ? bytes : Arrays.copyOf(bytes, at);
    }

    /** What was put, without its last brace, closed by its checksum. */
    public byte[] sealed() {
        return Checksum.seal(bytes, at);
    }

    /** Closes with a checksum, where it lies, what was put from there on. */
    public void seal(int from) {
        ensure(Checksum.SUFFIX_LENGTH);
        Checksum.sealInPlace(bytes, from, at);
        at += Checksum.SUFFIX_LENGTH;
    }

    /** Forgets what was put. */
    public void clear() {
        at = 0;
    }

    /** Bytes that were put. */
    public int length() {
        return at;
    }

    /** What was put, at the beginning of an array; until something is put again. */
    public byte[] bytes() {
        return bytes;
    }

    public void put(char c) {
        ensure(1);
        bytes[at++] = (byte) c;
    }

    /** Puts JSON as it is. */
    public void put(byte[] piece) {
        put(piece, 0, piece.length);
    }

    /** The same for JSON that other bytes may stand around. */
    public void put(byte[] source, int from, int to) {
        ensure(to - from);
        System.arraycopy(source, from, bytes, at, to - from);
        at += to - from;
    }

    /** Puts a text in valid UTF-8, without quotes. Only what JSON demands is escaped. */
    public void putText(byte[] text) {
        putText(text, 0, text.length);
    }

    private void putText(byte[] text, int from, int to) {
        ensure(to - from);
        int next = from;
        while (true) {
            int stop = ByteScan.copyVerbatim(text, next, to, bytes, at);
            at += stop - next;
            if (stop == to) {
                return;
            }
            next = stop + 1;
            ensure(Escapes.LONGEST + to - next);
            at = Escapes.put((char) text[stop], bytes, at);
        }
    }

    /** Puts a text, without quotes. Unlike in bytes, a character beyond U+FFFF becomes the escapes of its two surrogates. */
    public void putText(String text) {
        ensure(text.length());
        byte[] into = bytes;
        int from = at;
        int allBits = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            allBits |= c;
            into[from + i] = (byte) c;
        }
        int end = from + text.length();
        if (allBits <= Byte.MAX_VALUE && ByteScan.verbatimEnd(into, from, end) == end) {
            at = end;
        } else {
            putEscaped(text);
        }
    }

    private void putEscaped(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            ensure(Escapes.LONGEST);
            boolean isEscaped = c < ' ' || c == '"' || c == '\\' || Character.isSurrogate(c);
            at = isEscaped ? Escapes.put(c, bytes, at) : Utf8.put(c, bytes, at);
        }
    }

    /** As {@link #putText(String)}, for a text that is at hand in UTF-8. */
    public void putAsString(byte[] text, int from, int to) {
        if (ByteScan.plainEnd(text, from, to) == to) {
            put(text, from, to);
        } else {
            putEscaped(new String(text, from, to - from, StandardCharsets.UTF_8));
        }
    }

    /** Puts bytes in padded base64, without quotes. */
    public void putBase64(byte[] source, int from, int to) {
        ensure(Base64Runs.letters(to - from));
        at = Base64Runs.encode(source, from, to, bytes, at);
    }

    /**
     * Puts a value as text if it is valid UTF-8, else in base64, behind the piece of JSON that belongs before that form.
     *
     * @return whether it is text
     */
    public boolean putTextOrBase64(byte[] value, int from, int to, byte[] beforeText, byte[] beforeBase64) {
        int plainEnd = ByteScan.plainEnd(value, from, to);
        boolean isText = plainEnd == to || Utf8.isValid(value, plainEnd, to);
        put(isText ? beforeText : beforeBase64);
        if (plainEnd == to) {
            put(value, from, to);
        } else if (isText) {
            putText(value, from, to);
        } else {
            putBase64(value, from, to);
        }
        return isText;
    }

    /** Puts the comma before a member or an item, unless it is the first of its object or array. */
    public void putComma() {
        if (bytes[at - 1] != '{' && bytes[at - 1] != '[') {
            put(',');
        }
    }

    /** Begins a member; its value follows. */
    public void putName(String name) {
        putComma();
        put('"');
        putText(name);
        put('"');
        put(':');
    }

    /** Puts a member: a number or a flag as it is, anything else as a string. */
    public void putMember(String name, Object value) {
        putName(name);
        if (value instanceof Number || value instanceof Boolean) {
            putText(value.toString());
        } else {
            put('"');
            putText(value.toString());
            put('"');
        }
    }

    /** Puts a number that is not negative. */
    public void put(long number) {
        putDigits(number, digits(number));
    }

    /** Two digits a division, with leading zeros where the number has fewer. */
    public void putDigits(long number, int digits) {
        ensure(LONGEST_NUMBER);
        long rest = number;
        int end = at + digits;
        for (; end - at >= 2; end -= 2, rest /= 100) {
            int pair = (int) (rest % 100);
            bytes[end - 2] = (byte) ('0' + pair / 10);
            bytes[end - 1] = (byte) ('0' + pair % 10);
        }
        if (end > at) {
            bytes[at] = (byte) ('0' + rest);
        }
        at += digits;
    }

    private static int digits(long number) {
        int digits = 1;
        for (long least = 10; digits < LONGEST_NUMBER && number >= least; least *= 10) {
            digits++;
        }
        return digits;
    }

    private void ensure(int more) {
        if (bytes.length - at < more) {
            // With room to spare behind a long text too, or each of its first escapes would copy the array.
            bytes = Arrays.copyOf(bytes, Math.addExact(Math.max(2 * at, MIN), Math.addExact(more, more / 4)));
        }
    }
}

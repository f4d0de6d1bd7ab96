package io.kvorum.json.fast;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A growing buffer for writing JSON without a generator, so that values are copied from bytes to bytes. Everything is
 * spelled as Jackson's generator spells it, because released versions wrote their lines with that generator. Used by
 * one thread.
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

    /** An estimate of the capacity that this many bytes of values need, as base64 or as text with some escapes. */
    public static int capacityFor(long valueBytes) {
        return (int) Math.min(valueBytes + valueBytes / 3, Integer.MAX_VALUE / 2);
    }

    /** Returns the content. Nothing may be appended afterwards. */
    public byte[] toBytes() {
        return at == bytes.length ? bytes : Arrays.copyOf(bytes, at);
    }

    /** Returns the content, which must be an object without its last brace, closed by its {@link Checksum}. */
    public byte[] sealed() {
        return Checksum.seal(bytes, at);
    }

    /** Closes the object that begins at this index with its {@link Checksum}, in place. */
    public void seal(int from) {
        ensure(Checksum.SUFFIX_LENGTH);
        Checksum.sealInPlace(bytes, from, at);
        at += Checksum.SUFFIX_LENGTH;
    }

    public void clear() {
        at = 0;
    }

    public int length() {
        return at;
    }

    /** The backing array, whose first {@link #length} bytes are the content. Valid until the next append. */
    public byte[] bytes() {
        return bytes;
    }

    public void put(char c) {
        ensure(1);
        bytes[at++] = (byte) c;
    }

    /** Appends a piece of JSON unchanged. */
    public void put(byte[] piece) {
        put(piece, 0, piece.length);
    }

    /** Appends a range of bytes unchanged. */
    public void put(byte[] source, int from, int to) {
        ensure(to - from);
        System.arraycopy(source, from, bytes, at, to - from);
        at += to - from;
    }

    /** Appends text that is valid UTF-8, without quotes. Only the characters that JSON requires are escaped. */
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

    /**
     * Appends text, without quotes. Unlike {@link #putText(byte[])}, this escapes a character beyond U+FFFF as its two
     * surrogates.
     */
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

    /** Like {@link #putText(String)}, for text that the caller has in UTF-8. */
    public void putAsString(byte[] text, int from, int to) {
        if (ByteScan.plainEnd(text, from, to) == to) {
            put(text, from, to);
        } else {
            putEscaped(new String(text, from, to - from, StandardCharsets.UTF_8));
        }
    }

    /** Appends bytes in padded base64, without quotes. */
    public void putBase64(byte[] source, int from, int to) {
        ensure(Base64Runs.letters(to - from));
        at = Base64Runs.encode(source, from, to, bytes, at);
    }

    /**
     * Appends {@code beforeText} and the value as text if the value is valid UTF-8. Otherwise appends
     * {@code beforeBase64} and the value in base64.
     *
     * @return whether the value is text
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

    /** Appends the comma before a member or an item, unless that is the first of its object or array. */
    public void putComma() {
        if (bytes[at - 1] != '{' && bytes[at - 1] != '[') {
            put(',');
        }
    }

    /** Begins a member. The caller appends its value. */
    public void putName(String name) {
        putComma();
        put('"');
        putText(name);
        put('"');
        put(':');
    }

    /** Appends a member. A number or a boolean is written without quotes, and anything else as a string. */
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

    /** Appends a number that is not negative. */
    public void put(long number) {
        putDigits(number, digits(number));
    }

    /**
     * Appends a number, padded with leading zeros to this many digits (at most 19). Each division yields two digits.
     */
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
        for (long min = 10; digits < LONGEST_NUMBER && number >= min; min *= 10) {
            digits++;
        }
        return digits;
    }

    private void ensure(int more) {
        if (bytes.length - at < more) {
            // Leave spare capacity after a long text too. Otherwise each of its first escapes would copy the array.
            bytes = Arrays.copyOf(bytes, Math.addExact(Math.max(2 * at, MIN), Math.addExact(more, more / 4)));
        }
    }
}

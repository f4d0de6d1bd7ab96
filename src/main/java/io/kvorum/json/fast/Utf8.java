package io.kvorum.json.fast;

import java.nio.charset.StandardCharsets;

/** Strict UTF-8: invalid input is refused, never replaced. */
public final class Utf8 {
    // The states of an automaton for table 3-7 of the Unicode standard. Each state is also the offset of its six bits
    // in NEXT.
    private static final int BROKEN = 0;
    private static final int WHOLE = 6;
    private static final int ONE_MORE = 12;
    private static final int TWO_MORE = 18;
    private static final int THREE_MORE = 24;
    private static final int AFTER_E0 = 30;
    private static final int AFTER_ED = 36;
    private static final int AFTER_F0 = 42;
    private static final int AFTER_F4 = 48;
    private static final int STATE_MASK = 63;

    /** For each byte, the state that follows each state. A step is one shift, so mixed scripts cause no mispredicted branches. */
    private static final long[] NEXT = new long[256];

    /** The number of bytes that go through the automaton before ASCII is skipped again. */
    private static final int RUN = 64;

    private static final char REPLACEMENT = 0xfffd;

    static {
        allow(WHOLE, 0x00, 0x7f, WHOLE);
        allow(WHOLE, 0xc2, 0xdf, ONE_MORE);
        allow(WHOLE, 0xe0, 0xe0, AFTER_E0);
        allow(WHOLE, 0xe1, 0xec, TWO_MORE);
        allow(WHOLE, 0xed, 0xed, AFTER_ED);
        allow(WHOLE, 0xee, 0xef, TWO_MORE);
        allow(WHOLE, 0xf0, 0xf0, AFTER_F0);
        allow(WHOLE, 0xf1, 0xf3, THREE_MORE);
        allow(WHOLE, 0xf4, 0xf4, AFTER_F4);
        allow(ONE_MORE, 0x80, 0xbf, WHOLE);
        allow(TWO_MORE, 0x80, 0xbf, ONE_MORE);
        allow(THREE_MORE, 0x80, 0xbf, TWO_MORE);
        allow(AFTER_E0, 0xa0, 0xbf, ONE_MORE);
        allow(AFTER_ED, 0x80, 0x9f, ONE_MORE);
        allow(AFTER_F0, 0x90, 0xbf, TWO_MORE);
        allow(AFTER_F4, 0x80, 0x8f, TWO_MORE);
    }

    private Utf8() {}

    private static void allow(int state, int firstByte, int lastByte, int next) {
        for (int b = firstByte; b <= lastByte; b++) {
            NEXT[b] |= (long) next << state;
        }
    }

    /** The text of these bytes, or null when they are not valid UTF-8. */
    public static String decodeOrNull(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        // The decoder replaces all that is malformed, so only a text with that character needs a check.
        return text.indexOf(REPLACEMENT) < 0 || isValid(bytes) ? text : null;
    }

    /** Whether the bytes are valid UTF-8. */
    public static boolean isValid(byte[] bytes) {
        return isValid(bytes, 0, bytes.length);
    }

    /** Whether a range of bytes is valid UTF-8. */
    public static boolean isValid(byte[] bytes, int from, int to) {
        long state = WHOLE;
        int at = ByteScan.asciiEnd(bytes, from, to);
        while (at < to && state != BROKEN) {
            for (int end = at + Math.min(RUN, to - at); at < end; at++) {
                // A shift takes only the low six bits of its distance.
                state = NEXT[bytes[at] & 0xff] >>> state;
            }
            state &= STATE_MASK;
            at = state == WHOLE ? ByteScan.asciiEnd(bytes, at, to) : at;
        }
        return state == WHOLE;
    }

    /** Writes a code point that is not a surrogate, and returns the index after it. */
    public static int put(int codePoint, byte[] into, int from) {
        if (codePoint < 0x80) {
            into[from] = (byte) codePoint;
            return from + 1;
        }
        int more = codePoint < 0x800 ? 1 : codePoint < 0x10000 ? 2 : 3;
        into[from] = (byte) ((0xff80 >>> more) | (codePoint >>> (6 * more)));
        for (int i = 1; i <= more; i++) {
            into[from + i] = (byte) (0x80 | ((codePoint >>> (6 * (more - i))) & 0x3f));
        }
        return from + more + 1;
    }

    /**
     * Compares two texts by their UTF-8 bytes. {@link String#compareTo} differs, because it sorts surrogates before
     * U+E000.
     */
    public static int compare(String one, String other) {
        int common = Math.min(one.length(), other.length());
        for (int i = 0; i < common; i++) {
            char first = one.charAt(i);
            char second = other.charAt(i);
            if (first != second) {
                boolean alike = Character.isSurrogate(first) == Character.isSurrogate(second);
                return alike ? Character.compare(first, second) : Character.isSurrogate(first) ? 1 : -1;
            }
        }
        return Integer.compare(one.length(), other.length());
    }

    /**
     * Returns the text if UTF-8 can encode it.
     *
     * @throws IllegalArgumentException if the text has an unpaired surrogate
     */
    public static String requireEncodable(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isSurrogate(c)) {
                if (!Character.isHighSurrogate(c)
                        || i + 1 == text.length()
                        || !Character.isLowSurrogate(text.charAt(++i))) {
                    throw new IllegalArgumentException("a string contains an unpaired UTF-16 surrogate");
                }
            }
        }
        return text;
    }
}

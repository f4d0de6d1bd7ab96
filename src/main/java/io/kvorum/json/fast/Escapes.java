package io.kvorum.json.fast;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The escapes of JSON strings (RFC 8259, section 7). They are written as Jackson writes them, which stored lines rely on. */
public final class Escapes {
    /** The length of an escape with hex digits. */
    public static final int LONGEST = 6;

    private static final int SHORTEST = 2;
    private static final int NONE = -1;
    private static final byte[] HEX = "0123456789ABCDEF".getBytes(StandardCharsets.US_ASCII);

    /** The letter of each character's short escape; 0 where none is written. */
    private static final byte[] LETTERS = new byte[0x80];

    /** The character of each short escape's letter; 0 where there is none. */
    private static final byte[] MEANINGS = new byte[0x100];

    static {
        String characters = "\"\\\b\f\n\r\t";
        String letters = "\"\\bfnrt";
        for (int i = 0; i < letters.length(); i++) {
            LETTERS[characters.charAt(i)] = (byte) letters.charAt(i);
            MEANINGS[letters.charAt(i)] = (byte) characters.charAt(i);
        }
        MEANINGS['/'] = '/';
    }

    private Escapes() {}

    /** Writes the shortest escape of a character, and returns the index after it. */
    static int put(char c, byte[] into, int at) {
        into[at] = '\\';
        if (c < LETTERS.length && LETTERS[c] != 0) {
            into[at + 1] = LETTERS[c];
            return at + SHORTEST;
        }
        into[at + 1] = 'u';
        for (int i = SHORTEST, shift = 12; i < LONGEST; i++, shift -= 4) {
            into[at + i] = HEX[c >>> shift & 0xf];
        }
        return at + LONGEST;
    }

    /**
     * The code point of the escape at this index, where a surrogate pair counts as one escape. Negative if there is no
     * escape, or only half of a pair.
     */
    public static int codePointAt(byte[] json, int at, int to) {
        if (to - at < SHORTEST || json[at] != '\\') {
            return NONE;
        }
        byte meaning = MEANINGS[json[at + 1] & 0xff];
        return meaning != 0 ? meaning : codePointOfDigits(json, at, to);
    }

    private static int codePointOfDigits(byte[] json, int at, int to) {
        int first = unitAt(json, at, to);
        if (first == NONE || !Character.isSurrogate((char) first)) {
            return first;
        }
        char second = (char) unitAt(json, at + LONGEST, to);
        return Character.isSurrogatePair((char) first, second) ? Character.toCodePoint((char) first, second) : NONE;
    }

    /** The UTF-16 unit of the hex escape at this index; negative if there is none. */
    private static int unitAt(byte[] json, int at, int to) {
        if (to - at < LONGEST || json[at] != '\\' || json[at + 1] != 'u') {
            return NONE;
        }
        int unit = 0;
        for (int i = at + SHORTEST; i < at + LONGEST; i++) {
            if (!HexFormat.isHexDigit(json[i])) {
                return NONE;
            }
            unit = unit << 4 | HexFormat.fromHexDigit(json[i]);
        }
        return unit;
    }

    /** The length of the escape that {@link #codePointAt} has read. */
    public static int length(byte[] json, int at, int codePoint) {
        return json[at + 1] != 'u' ? SHORTEST : LONGEST * Character.charCount(codePoint);
    }

    /**
     * Whether the character that {@link #codePointAt} has read needs an escape, and is spelled as {@link #put} spells
     * it.
     */
    static boolean isCanonical(byte[] json, int at, int codePoint) {
        return json[at + 1] != 'u'
                ? codePoint != '/'
                : codePoint < ' ' && LETTERS[codePoint] == 0 && json[at + LONGEST - 1] == HEX[codePoint & 0xf];
    }
}

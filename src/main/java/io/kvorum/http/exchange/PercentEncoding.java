package io.kvorum.http.exchange;

import io.kvorum.json.fast.Utf8;
import java.util.Arrays;

/** A strict, single-pass percent-decoder. Malformed input is refused, and a plus sign is not decoded as a space. */
public final class PercentEncoding {
    private PercentEncoding() {}

    /**
     * Decodes a raw part of a URI.
     *
     * @throws IllegalArgumentException if the input is malformed; the message says where
     */
    public static String decode(String raw) {
        int plain = 0;
        while (plain < raw.length() && isPlain(raw.charAt(plain))) {
            plain++;
        }
        return plain == raw.length() ? raw : decodeFrom(raw, plain);
    }

    private static boolean isPlain(char c) {
        return c > ' ' && c < 0x7f && c != '%';
    }

    private static String decodeFrom(String raw, int plain) {
        byte[] bytes = new byte[raw.length()];
        for (int i = 0; i < plain; i++) {
            bytes[i] = (byte) raw.charAt(i);
        }
        int length = plain;
        for (int i = plain; i < raw.length(); i++) {
            char c = raw.charAt(i);
            if (c == '%') {
                bytes[length++] = (byte) escaped(raw, i);
                i += 2;
            } else if (isPlain(c)) {
                bytes[length++] = (byte) c;
            } else {
                throw new IllegalArgumentException(
                        "the character at position " + i + " is not allowed in a URI; percent-encode its UTF-8 bytes");
            }
        }
        String text = Utf8.decodeOrNull(Arrays.copyOf(bytes, length));
        if (text == null) {
            throw new IllegalArgumentException("the percent-encoded bytes are not valid UTF-8");
        }
        return text;
    }

    private static int escaped(String raw, int at) {
        int high = at + 2 < raw.length() ? hex(raw.charAt(at + 1)) : -1;
        int low = at + 2 < raw.length() ? hex(raw.charAt(at + 2)) : -1;
        if (high < 0 || low < 0) {
            throw new IllegalArgumentException(
                    "the % at position " + at + " is not followed by two hex digits; write a literal % as %25");
        }
        return high << 4 | low;
    }

    private static int hex(char c) {
        return c < 0x80 ? Character.digit(c, 16) : -1;
    }
}

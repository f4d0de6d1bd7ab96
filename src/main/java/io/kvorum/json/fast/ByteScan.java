package io.kvorum.json.fast;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Searches that examine eight bytes at a time. Values have up to megabytes, and a loop over single bytes takes a
 * millisecond per megabyte. The bit tricks are from Henry S. Warren, Hacker's Delight, section 6-1. Thread-safe.
 */
public final class ByteScan {
    private static final VarHandle EIGHT = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final long SPACES = ' ' * ONES;
    private static final long QUOTES = '"' * ONES;
    private static final long BACKSLASHES = '\\' * ONES;
    private static final long DELETES = 0x7f * ONES;
    private static final long LINE_FEEDS = '\n' * ONES;
    private static final long RETURNS = '\r' * ONES;

    /** The first byte of U+2028 and U+2029. That of U+0085 lacks only the bit of a space. */
    private static final long SEPARATOR_LEADS = 0xe2e2e2e2e2e2e2e2L;

    private ByteScan() {}

    /** Whether a byte or character is printable ASCII that a JSON string need not escape. */
    public static boolean isPlain(int c) {
        return c >= ' ' && c < 0x7f && c != '"' && c != '\\';
    }

    /** The index of the first byte for which {@link #isPlain} is false, or {@code to} if there is none. */
    public static int plainEnd(byte[] bytes, int from, int to) {
        int at = from;
        while (at <= to - Long.BYTES) {
            long eight = (long) EIGHT.get(bytes, at);
            long found = (eight & HIGH_BITS) | toEscape(eight) | zeros(eight ^ DELETES);
            if (found != 0) {
                return at + first(found);
            }
            at += Long.BYTES;
        }
        while (at < to && isPlain(bytes[at])) {
            at++;
        }
        return at;
    }

    /** The index of the first byte that a JSON string must escape, or {@code to} if there is none. */
    public static int verbatimEnd(byte[] bytes, int from, int to) {
        int at = from;
        while (at <= to - Long.BYTES) {
            long found = toEscape((long) EIGHT.get(bytes, at));
            if (found != 0) {
                return at + first(found);
            }
            at += Long.BYTES;
        }
        while (at < to && isVerbatim(bytes[at])) {
            at++;
        }
        return at;
    }

    /**
     * Like {@link #verbatimEnd}, but also copies the bytes before that index.
     *
     * @param into has space for all bytes up to {@code to}. The part of that space after the copy may be overwritten
     *     too
     */
    public static int copyVerbatim(byte[] bytes, int from, int to, byte[] into, int intoFrom) {
        int shift = intoFrom - from;
        int at = from;
        while (at <= to - Long.BYTES) {
            long eight = (long) EIGHT.get(bytes, at);
            EIGHT.set(into, at + shift, eight);
            long found = toEscape(eight);
            if (found != 0) {
                return at + first(found);
            }
            at += Long.BYTES;
        }
        for (; at < to && isVerbatim(bytes[at]); at++) {
            into[at + shift] = bytes[at];
        }
        return at;
    }

    /**
     * The index of the quote that ends a JSON string, or {@code to} if there is none. Escapes are not checked, and do
     * not slow the search down.
     *
     * @param from the index after the opening quote, or a later one that does not follow the backslash of an escape
     */
    public static int closingQuote(byte[] json, int from, int to) {
        int at = from;
        while (at < to) {
            if (at - from >= 2 && at <= to - Long.BYTES) {
                // A quote after exactly one backslash is escaped. Longer runs of backslashes are rare, and are counted
                // below.
                long escaped = matches(json, at - 1, BACKSLASHES) & ~matches(json, at - 2, BACKSLASHES);
                long found = matches(json, at, QUOTES) & ~escaped;
                if (found == 0) {
                    at += Long.BYTES;
                    continue;
                }
                at += first(found);
            }
            if (json[at] == '"' && !isEscaped(json, from, at)) {
                return at;
            }
            at++;
        }
        return to;
    }

    /** Whether an odd number of backslashes precedes the index {@code at}, not counting those before {@code from}. */
    public static boolean isEscaped(byte[] json, int from, int at) {
        int row = at;
        while (row > from && json[row - 1] == '\\') {
            row--;
        }
        return (at - row) % 2 == 1;
    }

    /** Marks each of eight bytes that equals the pattern's byte. Unlike {@link #zeros}, this marks no other bytes. */
    private static long matches(byte[] bytes, int at, long pattern) {
        long differences = (long) EIGHT.get(bytes, at) ^ pattern;
        return ~(((differences & ~HIGH_BITS) + ~HIGH_BITS) | differences) & HIGH_BITS;
    }

    private static boolean isVerbatim(byte b) {
        return (b & 0xff) >= ' ' && b != '"' && b != '\\';
    }

    /** Marks control characters, quotes and backslashes. */
    private static long toEscape(long eight) {
        return ((eight - SPACES) & ~eight & HIGH_BITS) | zeros(eight ^ QUOTES) | zeros(eight ^ BACKSLASHES);
    }

    /** Returns a nonzero value if any of the eight bytes is 0. */
    private static long zeros(long eight) {
        return (eight - ONES) & ~eight & HIGH_BITS;
    }

    /** The offset of the first marked byte. A borrow may wrongly mark later bytes, but never earlier ones. */
    private static int first(long marks) {
        return Long.numberOfTrailingZeros(marks) / Byte.SIZE;
    }

    /** The index of the first occurrence of the byte, or {@code to} if there is none. */
    public static int indexOf(byte[] bytes, int from, int to, byte wanted) {
        long pattern = (wanted & 0xff) * ONES;
        int at = from;
        while (at <= to - Long.BYTES) {
            long found = zeros((long) EIGHT.get(bytes, at) ^ pattern);
            if (found != 0) {
                return at + first(found);
            }
            at += Long.BYTES;
        }
        while (at < to && bytes[at] != wanted) {
            at++;
        }
        return at;
    }

    /**
     * The index of the first line feed, carriage return, or byte with which U+0085, U+2028 or U+2029 would begin in
     * UTF-8. Returns {@code to} if there is none.
     */
    public static int possibleLineEnd(byte[] bytes, int from, int to) {
        int at = from;
        while (at <= to - Long.BYTES) {
            long eight = (long) EIGHT.get(bytes, at);
            long found = zeros(eight ^ LINE_FEEDS) | zeros(eight ^ RETURNS) | zeros((eight | SPACES) ^ SEPARATOR_LEADS);
            if (found != 0) {
                return at + first(found);
            }
            at += Long.BYTES;
        }
        while (at < to && bytes[at] != '\n' && bytes[at] != '\r' && (bytes[at] | ' ') != (byte) SEPARATOR_LEADS) {
            at++;
        }
        return at;
    }

    /** Whether the piece occurs at this index, which may lie beyond the end of the array. */
    public static boolean hasAt(byte[] bytes, int at, byte[] piece) {
        if (at > bytes.length - piece.length) {
            return false;
        }
        // Pieces are member names. For most of them, comparing two overlapping words takes less time than the overhead
        // of calling Arrays.equals.
        int last = piece.length - Long.BYTES;
        if (last >= 0 && last <= Long.BYTES) {
            return (long) EIGHT.get(bytes, at) == (long) EIGHT.get(piece, 0)
                    && (long) EIGHT.get(bytes, at + last) == (long) EIGHT.get(piece, last);
        }
        return Arrays.equals(bytes, at, at + piece.length, piece, 0, piece.length);
    }

    /** Whether all bytes are below 0x80. */
    public static boolean isAscii(byte[] bytes) {
        return asciiEnd(bytes, 0, bytes.length) == bytes.length;
    }

    /** The index of the first byte that is 0x80 or higher, or {@code to} if there is none. */
    static int asciiEnd(byte[] bytes, int from, int to) {
        int at = from;
        while (at <= to - Long.BYTES) {
            long found = (long) EIGHT.get(bytes, at) & HIGH_BITS;
            if (found != 0) {
                return at + first(found);
            }
            at += Long.BYTES;
        }
        while (at < to && bytes[at] >= 0) {
            at++;
        }
        return at;
    }
}

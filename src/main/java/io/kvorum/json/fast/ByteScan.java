package io.kvorum.json.fast;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Looks through bytes eight at a time: values have up to megabytes, and a loop over single bytes takes a millisecond for each.
 * By the bit tricks of Henry S. Warren, Hacker's Delight, section 6-1. Thread-safe.
 */
public final class ByteScan {
    private static final VarHandle EIGHT = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final long SPACES = ' ' * ONES;
    private static final long QUOTES = '"' * ONES;
    private static final long BACKSLASHES = '\\' * ONES;
    private static final long DELETES = 0x7f * ONES;

    private ByteScan() {}

    /** Whether a byte, or a character, stands for itself in JSON and in UTF-8. */
    public static boolean isPlain(int c) {
        return c >= ' ' && c < 0x7f && c != '"' && c != '\\';
    }

    /** Where the first byte is that does not stand for itself in JSON, {@code to} when there is none. */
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

    /** Where the first byte is that a JSON string must escape, {@code to} when there is none. */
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
     * As {@link #verbatimEnd}, and copies the bytes up to there.
     *
     * @param into has room for all bytes up to {@code to}; that room may be overwritten behind the copy too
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
     * Where the quote is that ends a JSON string, {@code to} when there is none. Escapes are not checked, and do not slow it down.
     *
     * @param from behind the opening quote
     */
    public static int closingQuote(byte[] json, int from, int to) {
        int at = from;
        while (at < to) {
            if (at - from >= 2 && at <= to - Long.BYTES) {
                // A quote behind exactly one backslash is escaped. Longer rows of backslashes are rare, and counted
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

    private static boolean isEscaped(byte[] json, int from, int at) {
        int row = at;
        while (row > from && json[row - 1] == '\\') {
            row--;
        }
        return (at - row) % 2 == 1;
    }

    /** Marks those of eight bytes that equal the pattern's, and unlike {@link #zeros} no others. */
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

    /** Not 0 when a byte is 0. */
    private static long zeros(long eight) {
        return (eight - ONES) & ~eight & HIGH_BITS;
    }

    /** The place of the first byte that is marked. A borrow may mark bytes behind it wrongly, but none before. */
    private static int first(long marks) {
        return Long.numberOfTrailingZeros(marks) / Byte.SIZE;
    }

    /** Where the byte is first, {@code to} when it is nowhere. */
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

    /** Whether the piece stands at this place, which may lie beyond the end. */
    public static boolean hasAt(byte[] bytes, int at, byte[] piece) {
        if (at > bytes.length - piece.length) {
            return false;
        }
        // Pieces are names of members. Two overlapping words compare most of them sooner than a call of Arrays.equals
        // begins.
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

    /** Where the first byte from 0x80 on is, {@code to} when there is none. */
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

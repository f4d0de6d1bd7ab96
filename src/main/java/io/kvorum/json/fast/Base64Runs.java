package io.kvorum.json.fast;

import java.util.Arrays;
import java.util.Base64;

/**
 * Base64 for a range of an array, which calls the JDK's codec for a few kilobytes at a time. Where the JVM vectorizes
 * that codec, it does so only after thousands of calls, which would take minutes with whole megabytes per call. Short
 * runs also need no temporary array as large as the value. Thread-safe.
 */
final class Base64Runs {
    static final int GROUP_BYTES = 3;
    static final int GROUP_LETTERS = 4;

    private static final int RUN_BYTES = 512 * GROUP_BYTES;
    private static final int RUN_LETTERS = 512 * GROUP_LETTERS;

    private Base64Runs() {}

    /** The number of base64 letters for this many bytes, including padding. */
    static int letters(int bytes) {
        return Math.multiplyExact((bytes + GROUP_BYTES - 1) / GROUP_BYTES, GROUP_LETTERS);
    }

    /** Encodes the bytes, and returns the index after the last letter. */
    static int encode(byte[] bytes, int from, int to, byte[] into, int intoFrom) {
        byte[] run = new byte[Math.min(RUN_BYTES, to - from)];
        byte[] letters = new byte[letters(run.length)];
        int end = intoFrom;
        for (int at = from; at < to; at += run.length) {
            if (to - at < run.length) {
                run = new byte[to - at];
            }
            System.arraycopy(bytes, at, run, 0, run.length);
            int length = Base64.getEncoder().encode(run, letters);
            System.arraycopy(letters, 0, into, end, length);
            end += length;
        }
        return end;
    }

    /** Decodes the letters, whose padding may be missing. Returns null if they are not base64. */
    static byte[] decodeOrNull(byte[] letters, int from, int to) {
        int runs = Math.max(0, to - from - 1) / RUN_LETTERS;
        try {
            byte[] last = Base64.getDecoder().decode(Arrays.copyOfRange(letters, from + runs * RUN_LETTERS, to));
            if (runs == 0) {
                return last;
            }
            byte[] bytes = new byte[runs * RUN_BYTES + last.length];
            byte[] run = new byte[RUN_LETTERS];
            byte[] decoded = new byte[RUN_BYTES];
            for (int i = 0; i < runs; i++) {
                System.arraycopy(letters, from + i * RUN_LETTERS, run, 0, RUN_LETTERS);
                // A shorter result means padding, which belongs only at the very end.
                if (Base64.getDecoder().decode(run, decoded) != RUN_BYTES) {
                    return null;
                }
                System.arraycopy(decoded, 0, bytes, i * RUN_BYTES, RUN_BYTES);
            }
            System.arraycopy(last, 0, bytes, runs * RUN_BYTES, last.length);
            return bytes;
        } catch (IllegalArgumentException broken) {
            return null;
        }
    }
}

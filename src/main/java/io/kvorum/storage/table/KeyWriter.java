package io.kvorum.storage.table;

import java.util.Arrays;

/** A growable buffer that encodes entries of a {@link KeyBlock}. */
final class KeyWriter {
    private static final int LONGEST_NUMBER = 5;

    private byte[] bytes;
    private int end;

    /**
     * Creates an empty buffer.
     *
     * @param room the expected number of bytes, not counting the length fields of two entries
     */
    KeyWriter(int room) {
        bytes = new byte[4 * LONGEST_NUMBER + room];
    }

    /** Returns the backing array, which is valid up to {@link #end()}. */
    byte[] bytes() {
        return bytes;
    }

    int end() {
        return end;
    }

    void clear() {
        end = 0;
    }

    /** Writes the two length fields of an entry. The rest of the key must follow. */
    void entry(int shared, int rest) {
        if (bytes.length - end < 2 * LONGEST_NUMBER + rest) {
            bytes = Arrays.copyOf(bytes, 2 * bytes.length + rest);
        }
        number(shared);
        number(rest);
    }

    private void number(int number) {
        int left = number;
        while (left > 0x7f) {
            bytes[end++] = (byte) (left | 0x80);
            left >>>= 7;
        }
        bytes[end++] = (byte) left;
    }

    /** Writes a range of a key's bytes. */
    void piece(byte[] key, int from, int to) {
        System.arraycopy(key, from, bytes, end, to - from);
        end += to - from;
    }
}

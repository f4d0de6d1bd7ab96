package io.kvorum.cli.transfer;

import java.util.Arrays;

/** A set of line numbers, added in rising order and kept as a limited number of ranges. */
final class LineSet {
    /** 16 MiB. */
    static final int MAX_RANGES = 1 << 20;

    /** The first line of each range, and the first line after it. */
    private long[] borders = new long[16];

    private int length;

    /** Returns false, and adds nothing, if the line would begin one range too many. */
    boolean add(long line) {
        if (length > 0 && borders[length - 1] == line) {
            borders[length - 1]++;
            return true;
        }
        if (length == 2 * MAX_RANGES) {
            return false;
        }
        if (length == borders.length) {
            borders = Arrays.copyOf(borders, 2 * length);
        }
        borders[length++] = line;
        borders[length++] = line + 1;
        return true;
    }

    boolean contains(long line) {
        int found = Arrays.binarySearch(borders, 0, length, line);
        int bordersUpToLine = found >= 0 ? found + 1 : -found - 1;
        return bordersUpToLine % 2 == 1;
    }
}

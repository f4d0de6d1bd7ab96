package io.kvorum.storage.disk;

import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Table;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;

/**
 * Rows that a scan cannot read because of a bad block. Lookups may still find many of them, since other files overlap the
 * block.
 *
 * @param from inclusive
 * @param to exclusive
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Gap(byte[] from, byte[] to) {
    /** The search tells rows apart by this many bytes beyond the length of the first. Too few only widen the gap. */
    private static final int EXTRA_BYTES = 32;

    /**
     * Finds the gap in which a scan has failed. A table does not tell where a block ends, but a seek fails only inside it,
     * so a binary search over all possible rows finds that end with a few hundred seeks.
     *
     * @param end the end of the scan. Like {@code from}, it begins with the letter of a kind of row
     */
    static Gap at(Table table, byte[] from, byte[] end) throws IOException {
        int width = from.length + EXTRA_BYTES;
        BigInteger bad = new BigInteger(Arrays.copyOf(from, width));
        BigInteger good = new BigInteger(Arrays.copyOf(end, width));
        byte[] to = end;
        while (good.subtract(bad).compareTo(BigInteger.ONE) > 0) {
            BigInteger middle = bad.add(good).shiftRight(1);
            try {
                new Slice(table).rows(middle.toByteArray(), end, (row, value) -> false);
                good = middle;
                to = middle.toByteArray();
            } catch (DamagedTableException e) {
                bad = middle;
            }
        }
        return new Gap(from, to);
    }

    boolean contains(byte[] row) {
        return Arrays.compareUnsigned(from, row) <= 0 && Arrays.compareUnsigned(row, to) < 0;
    }
}

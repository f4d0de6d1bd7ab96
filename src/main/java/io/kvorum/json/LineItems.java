package io.kvorum.json;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.fast.ByteScan;
import java.util.Arrays;
import java.util.Map;

/** Splits a text that arrives in pieces into lines. Blank lines are skipped, and the last line needs no newline. */
public final class LineItems {
    private static final byte[] NONE = new byte[0];

    private final int longest;
    /** The bytes that have arrived and were not taken yet lie between {@code from} and {@code to}. */
    private byte[] gathered = NONE;

    private int from;
    private int to;
    /** The index up to which the current line is known to have no newline. */
    private int searched;

    private boolean complete;
    /** Whether the current line was reported as too long, and the rest of it is being skipped. */
    private boolean skipping;

    private long number;

    /** Creates a splitter for lines of at most {@code longest} bytes. */
    public LineItems(int longest) {
        this.longest = longest;
    }

    /** Adds the next piece of the text. The caller must not modify the array afterwards. */
    public void add(byte[] piece) {
        int left = to - from;
        if (left == 0) {
            gathered = piece;
        } else {
            int needed = left + piece.length;
            // Double the capacity, or a long line that arrives in many pieces would be copied for each piece.
            byte[] both = needed <= gathered.length ? gathered : new byte[2 * needed];
            // Even a copy onto itself takes time.
            if (both != gathered || from > 0) {
                System.arraycopy(gathered, from, both, 0, left);
            }
            System.arraycopy(piece, 0, both, left, piece.length);
            gathered = both;
        }
        searched -= from;
        from = 0;
        to = left + piece.length;
    }

    /** Marks the end of the text. */
    public void end() {
        complete = true;
    }

    /** Discards the bytes that were not taken. */
    public void clear() {
        gathered = NONE;
        from = 0;
        to = 0;
        searched = 0;
    }

    /** The number of bytes that have arrived and were not taken. */
    public int waiting() {
        return to - from;
    }

    /** Whether the whole text has arrived. */
    public boolean isComplete() {
        return complete;
    }

    /** Whether all of the text was taken. */
    public boolean isOver() {
        return complete && from == to;
    }

    /** Whether a complete line is waiting, even a blank one. */
    public boolean hasNext() {
        return endOfLine() < to || (complete && from < to);
    }

    /** The number of the line that was taken last; the first is 1. */
    public long number() {
        return number;
    }

    /**
     * The next line that is not blank, or null if no such line has arrived completely.
     *
     * @throws KvorumException TOO_LARGE once for a line that is too long. The next call continues after that line
     */
    public byte[] next() {
        while (from < to) {
            int end = endOfLine();
            if (end - from > longest && !skipping) {
                number++;
                skipping = true;
                throw new KvorumException(
                        FailureCode.TOO_LARGE,
                        "The line is longer than " + longest + " bytes",
                        Map.of("limit", longest));
            }
            boolean whole = end < to || complete;
            if (!whole && !skipping) {
                return null;
            }
            int first = from;
            from = Math.min(to, end + 1);
            searched = from;
            if (skipping) {
                skipping = !whole;
                continue;
            }
            number++;
            if (!isBlank(first, end)) {
                return Arrays.copyOfRange(gathered, first, end);
            }
        }
        return null;
    }

    /** The end of the current line, or {@code to} if its newline has not arrived. */
    private int endOfLine() {
        searched = ByteScan.indexOf(gathered, searched, to, (byte) '\n');
        return searched;
    }

    private boolean isBlank(int first, int end) {
        int at = first;
        while (at < end && (gathered[at] == ' ' || gathered[at] == '\r' || gathered[at] == '\t')) {
            at++;
        }
        return at == end;
    }
}

package io.kvorum.json;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.fast.ByteScan;
import java.util.Arrays;
import java.util.Map;

/** The lines of a text that comes in pieces. Blank ones are left out, and the last one needs no end. */
public final class LineItems {
    private static final byte[] NONE = new byte[0];

    private final int longest;
    /** What has come and was not taken lies between {@code from} and {@code to}. */
    private byte[] gathered = NONE;

    private int from;
    private int to;
    /** Up to here there is no end of a line. */
    private int searched;

    private boolean complete;
    /** The present line is too long and was told of; the rest of it goes by. */
    private boolean skipping;

    private long number;

    /** @param longest bytes that a line may have */
    public LineItems(int longest) {
        this.longest = longest;
    }

    /** Takes the next piece of the text, which nobody modifies from now on. */
    public void add(byte[] piece) {
        int left = to - from;
        if (left == 0) {
            gathered = piece;
        } else {
            int needed = left + piece.length;
            // Twice the room, or a long line that comes in many pieces would be copied with each of them.
            byte[] both = needed <= gathered.length ? gathered : new byte[2 * needed];
            System.arraycopy(gathered, from, both, 0, left);
            System.arraycopy(piece, 0, both, left, piece.length);
            gathered = both;
        }
        searched -= from;
        from = 0;
        to = left + piece.length;
    }

    /** There will be no further piece. */
    public void end() {
        complete = true;
    }

    /** Forgets what was not taken. */
    public void clear() {
        gathered = NONE;
        from = 0;
        to = 0;
        searched = 0;
    }

    /** Bytes that have come and were not taken. */
    public int waiting() {
        return to - from;
    }

    /** Whether all of the text has come. */
    public boolean isComplete() {
        return complete;
    }

    /** Whether all of the text was taken. */
    public boolean isOver() {
        return complete && from == to;
    }

    /** Whether a whole line waits, be it a blank one. */
    public boolean hasNext() {
        return endOfLine() < to || (complete && from < to);
    }

    /** The number of the line that was taken last; the first is 1. */
    public long number() {
        return number;
    }

    /**
     * The next line that is not blank; null when it has not come whole, or there is none.
     *
     * @throws KvorumException TOO_LARGE when it is too long, once; the one after it comes next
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

    /** Where the present line ends; {@code to} when its end has not come. */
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

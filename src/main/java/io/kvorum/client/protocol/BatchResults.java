package io.kvorum.client.protocol;

import io.kvorum.json.fast.ByteScan;
import io.kvorum.runtime.VertxNetty;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * An incremental parser that splits the JSON array in a batch response into its results. The response is an array
 * because line-delimited JSON cannot preserve the line breaks in a document.
 */
public final class BatchResults {
    /** The start of each result from a node that returns results in any order. */
    private static final byte[] ITEM = "{\"item\":".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] OK = "\"status\":200,".getBytes(StandardCharsets.US_ASCII);

    /** This much of a result is kept even if it is too long, to find out which item it belongs to. */
    private static final int HEAD_BYTES = 64;

    private static final int MAX_DIGITS = 9;

    private final int maxBytes;
    private final Consumer<Result> reader;
    private final ByteArrayOutputStream gathered = new ByteArrayOutputStream();

    private long length;
    private int depth;
    private boolean inText;

    /** Whether the last chunk ended with the backslash of an escape. */
    private boolean escaped;

    /**
     * The result of one item.
     *
     * @param item the number of the item, starting at 1; 0 if the node does not send it
     * @param isOk whether the status is 200. The body then lacks the {@code status} member, like the response to a
     *     single request
     * @param body the result without the {@code item} member; null if it is too long
     */
    public record Result(int item, boolean isOk, Buffer body) {}

    /**
     * The start of a result.
     *
     * @param members the index of the first member after {@code item}
     */
    private record Head(int item, int members) {
        static Head of(byte[] json) {
            if (!ByteScan.hasAt(json, 0, ITEM)) {
                return new Head(0, 1);
            }
            int item = 0;
            int at = ITEM.length;
            while (at < ITEM.length + MAX_DIGITS && json[at] >= '0' && json[at] <= '9') {
                item = 10 * item + json[at++] - '0';
            }
            return new Head(item, at + 1);
        }
    }

    /** Sorts all lines of a response, and removes their numbers. Throws a RuntimeException if a number is missing or wrong. */
    public static List<byte[]> inItemOrder(List<byte[]> lines) {
        byte[][] sorted = new byte[lines.size()][];
        for (int i = 0; i < sorted.length; i++) {
            byte[] line = lines.get(i);
            Head head = Head.of(line);
            if (head.item() == 0) {
                sorted[i] = line;
            } else {
                byte[] rest = Arrays.copyOfRange(line, head.members() - 1, line.length);
                rest[0] = '{';
                sorted[head.item() - 1] = rest;
            }
        }
        return List.of(sorted);
    }

    /** Creates a parser for results of at most {@code maxBytes} each. */
    public BatchResults(int maxBytes, Consumer<Result> reader) {
        this.maxBytes = maxBytes;
        this.reader = reader;
    }

    /** Parses a chunk of the response, and passes each result that it completes to the reader. */
    public void add(byte[] piece) {
        int from = 0;
        for (int at = 0; at < piece.length; at++) {
            byte next = piece[at];
            if (escaped) {
                escaped = false;
            } else if (inText) {
                at = skipText(piece, at);
            } else if (next == '"') {
                inText = true;
            } else if (next == '{' && depth++ == 0) {
                from = at;
            } else if (next == '}' && depth > 0 && --depth == 0) {
                reader.accept(cut(whole(piece, from, at + 1)));
            }
        }
        if (depth > 0) {
            gather(piece, from, piece.length);
        }
    }

    /** Returns the index of the string's closing quote, or the chunk's length if the string goes on in the next chunk. */
    private int skipText(byte[] piece, int from) {
        int end = ByteScan.closingQuote(piece, from, piece.length);
        inText = end == piece.length;
        escaped = inText && ByteScan.isEscaped(piece, from, end);
        return end;
    }

    private void gather(byte[] piece, int from, int to) {
        long room = (long) maxBytes + HEAD_BYTES - gathered.size();
        gathered.write(piece, from, (int) Math.min(to - from, room));
        length += to - from;
    }

    /** Returns the result that ends with this part of a chunk. Most results also begin in the same chunk. */
    private byte[] whole(byte[] piece, int from, int to) {
        if (length == 0) {
            length = (long) to - from;
            return Arrays.copyOfRange(piece, from, to);
        }
        gather(piece, from, to);
        byte[] json = gathered.toByteArray();
        gathered.reset();
        return json;
    }

    private Result cut(byte[] json) {
        Head head = Head.of(json);
        // The byte before the first remaining member is overwritten with the body's opening brace.
        int members = head.members();
        boolean isOk = ByteScan.hasAt(json, members, OK);
        int start = members + (isOk ? OK.length : 0) - 1;
        json[start] = '{';
        boolean tooLong = length - start > maxBytes;
        length = 0;
        int size = json.length - start;
        return new Result(head.item(), isOk, tooLong ? null : VertxNetty.wrap(json, start, size));
    }
}

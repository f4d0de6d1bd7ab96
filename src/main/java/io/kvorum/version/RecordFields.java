package io.kvorum.version;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The fields of a record, in the order in which its line has them:
 *
 * <pre>
 * key
 * siblings, each of them
 *     dot
 *     timestamp
 *     value, or base64, or tombstone
 *     type, if the value came with one
 *     the sibling's {@link Attributes}
 * context
 * the key's {@link Attributes}
 * checksum
 * </pre>
 *
 * <p>{@link FastLineWriter} and {@link FastLineBuffer} write records by these names, and {@link FastLine} reads them; they share the
 * pieces of a line that stand in {@link FastLineWriter}. {@link RecordCodec} parses what that reader refuses. The packed form and the
 * digests are in {@code storage.table.Packer}. A new thing beside a value or a key is an attribute, and needs no change in any of them.
 */
public final class RecordFields {
    static final String KEY = "key";
    static final String SIBLINGS = "siblings";
    static final String DOT = "dot";
    static final String TIMESTAMP = "timestamp";
    static final String VALUE = "value";
    static final String BASE64 = "base64";
    static final String TOMBSTONE = "tombstone";
    static final String TYPE = Attribute.CONTENT_TYPE.field();
    static final String CONTEXT = "context";
    static final String CHECKSUM = "checksum";

    /** What the line of each record begins with, and no other line. */
    public static final String BEGINNING = "{\"" + KEY + "\":";

    private static final byte[][] NAMES = Arrays.stream(
                    new String[] {KEY, SIBLINGS, DOT, TIMESTAMP, VALUE, BASE64, TOMBSTONE, TYPE, CONTEXT, CHECKSUM})
            .map(name -> name.getBytes(StandardCharsets.US_ASCII))
            .toArray(byte[][]::new);

    private RecordFields() {}

    /** Whether one of the fields above has this name, which stands among other bytes: no attribute can have it. */
    static boolean isTaken(byte[] bytes, int from, int to) {
        for (byte[] name : NAMES) {
            if (Arrays.equals(name, 0, name.length, bytes, from, to)) {
                return true;
            }
        }
        return false;
    }
}

package io.kvorum.version;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The field names of a record's line. The fields appear in this order:
 * <pre>
 * key
 * siblings, each with
 *     dot
 *     timestamp
 *     value, or base64, or tombstone
 *     type, if the value was written with one
 *     the sibling's {@link Attributes}
 * context
 * the key's {@link Attributes}
 * checksum
 * </pre>
 *
 * <p>On the fast path, {@code FastLineWriter} and {@code FastLineBuffer} write these fields and {@code FastLine} reads
 * them, all using the line fragments defined in {@code FastLineWriter}. {@link RecordCodec} parses the lines that the
 * fast path rejects. The packed form and the digests are in {@code storage.table.Packer}. New data on a value or a key
 * should be an attribute, which needs no change in any of these classes.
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

    /** The prefix of every record's line. No other kind of line begins this way. */
    public static final String BEGINNING = "{\"" + KEY + "\":";

    private static final byte[][] NAMES = Arrays.stream(
                    new String[] {KEY, SIBLINGS, DOT, TIMESTAMP, VALUE, BASE64, TOMBSTONE, TYPE, CONTEXT, CHECKSUM})
            .map(name -> name.getBytes(StandardCharsets.US_ASCII))
            .toArray(byte[][]::new);

    private RecordFields() {}

    /** Whether the byte range is the name of a record field, which no attribute may use. */
    static boolean isTaken(byte[] bytes, int from, int to) {
        for (byte[] name : NAMES) {
            if (Arrays.equals(name, 0, name.length, bytes, from, to)) {
                return true;
            }
        }
        return false;
    }
}

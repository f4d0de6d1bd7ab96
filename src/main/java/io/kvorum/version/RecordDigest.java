package io.kvorum.version;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * A 128-bit digest of a key's state. Nodes that hold the same state compute the same digest, whichever node wrote it. A
 * coordinator sends its digest with a read, so that a replica with the same state need not send the record back.
 *
 * @param high the first 64 bits
 * @param low the last 64 bits
 * @see <a href="https://docs.datastax.com/en/cassandra-oss/3.0/cassandra/dml/dmlClientRequestsRead.html">Digest
 *     requests</a> in Cassandra, where the replica returns the digest instead, and a second call fetches what differs
 */
public record RecordDigest(long high, long low) {
    private static final int DIGITS = 16;
    private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    /** The length of {@link #toString}. */
    public static final int TEXT_LENGTH = 2 * DIGITS;

    /**
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException unless the text is 32 hexadecimal digits
     */
    public static RecordDigest parse(String text) {
        if (text.length() != TEXT_LENGTH) {
            throw new IllegalArgumentException(
                    "a digest must have 32 hexadecimal digits, got " + text.length() + " characters");
        }
        return new RecordDigest(
                HexFormat.fromHexDigitsToLong(text, 0, DIGITS),
                HexFormat.fromHexDigitsToLong(text, DIGITS, TEXT_LENGTH));
    }

    /** 32 hexadecimal digits. */
    @Override
    public String toString() {
        return new String(ascii(), StandardCharsets.ISO_8859_1);
    }

    /** {@link #toString} as ASCII bytes, which spares a fetch request from building a string. */
    public byte[] ascii() {
        byte[] text = new byte[TEXT_LENGTH];
        for (int i = 0, shift = Long.SIZE - 4; i < DIGITS; i++, shift -= 4) {
            text[i] = HEX[(int) (high >>> shift) & 0xf];
            text[DIGITS + i] = HEX[(int) (low >>> shift) & 0xf];
        }
        return text;
    }
}

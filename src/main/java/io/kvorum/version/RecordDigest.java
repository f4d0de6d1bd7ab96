package io.kvorum.version;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * 128 bits that tell all that a record says from all else that a record of its key could say: the same on every node that
 * holds the same, whoever wrote it. A replica that is told it need not send a record which the asker holds already.
 *
 * @param high the first 64 bits
 * @param low the last 64 bits
 * @see <a href="https://docs.datastax.com/en/cassandra-oss/3.0/cassandra/dml/dmlClientRequestsRead.html">Digest requests</a>
 *     in Cassandra, where the digest comes back and a second call fetches what differs
 */
public record RecordDigest(long high, long low) {
    private static final int DIGITS = 16;
    private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    /** Characters of {@link #toString}. */
    public static final int TEXT_LENGTH = 2 * DIGITS;

    /**
     * Reads what {@link #toString} wrote.
     *
     * @throws IllegalArgumentException when it is anything else than 32 hexadecimal digits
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

    /** The bytes of {@link #toString}, for a fetch, which needs no string of them. */
    public byte[] ascii() {
        byte[] text = new byte[TEXT_LENGTH];
        for (int i = 0, shift = Long.SIZE - 4; i < DIGITS; i++, shift -= 4) {
            text[i] = HEX[(int) (high >>> shift) & 0xf];
            text[DIGITS + i] = HEX[(int) (low >>> shift) & 0xf];
        }
        return text;
    }
}

package io.kvorum.protocol;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.ring.Sections;
import java.nio.ByteBuffer;

/**
 * The wire format of a node's anti-entropy digests: a big-endian 64-bit number for each of the ring's {@link Sections},
 * in order. An empty body means that the node is still scanning its records, and should be asked again.
 */
public final class DigestsCodec {
    /** The content type of the body. */
    public static final String TYPE = "application/octet-stream";

    private static final int BYTES = Sections.COUNT * Long.BYTES;

    private DigestsCodec() {}

    public static byte[] encode(long[] digests) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.asLongBuffer().put(digests);
        return bytes.array();
    }

    /**
     * Decodes a response body.
     *
     * @return the digests, or null if the body is empty
     * @throws KvorumException OUTCOME_UNKNOWN if the body has the wrong length
     */
    public static long[] decode(byte[] body) {
        if (body.length == 0) {
            return null;
        }
        if (body.length != BYTES) {
            throw new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN,
                    "Invalid digest response from the peer: expected " + BYTES + " bytes, got " + body.length);
        }
        long[] digests = new long[Sections.COUNT];
        ByteBuffer.wrap(body).asLongBuffer().get(digests);
        return digests;
    }
}

package io.kvorum.protocol;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.ring.Sections;
import java.nio.ByteBuffer;

/**
 * What a node says of all its records: 64 bits for each of the ring's {@link Sections}, in their order, the highest byte first;
 * nothing while it has not gone through all of them yet, and is to be asked again.
 */
public final class DigestsCodec {
    /** The type of the body. */
    public static final String TYPE = "application/octet-stream";

    private static final int BYTES = Sections.COUNT * Long.BYTES;

    private DigestsCodec() {}

    /** The body that says so. */
    public static byte[] encode(long[] digests) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.asLongBuffer().put(digests);
        return bytes.array();
    }

    /**
     * Reads a body.
     *
     * @return null when it is empty
     * @throws KvorumException OUTCOME_UNKNOWN when it is too short or too long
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

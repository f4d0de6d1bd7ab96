package io.kvorum.protocol;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;
import io.kvorum.runtime.PlainJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * The wire format of a node's anti-entropy digests: a big-endian 64-bit number for each of the ring's {@link Sections},
 * in order. A request such as {@code {"keys":"0-17,905-1200"}} asks only for the parts of the sections that lie in these
 * ranges. An empty response means that the node is still scanning its records, and should be asked again.
 */
public final class DigestsCodec {
    /** The content type of the response. */
    public static final String TYPE = "application/octet-stream";

    private static final String NAME = "The digest request";
    private static final String EXAMPLE = "{\"keys\": \"0-17,905-1200\"}";
    private static final JsonShape REQUEST = new JsonShape(NAME, EXAMPLE, Map.of("keys", Kind.TEXT));

    private DigestsCodec() {}

    static Buffer encodeRequest(Buckets buckets) {
        return PlainJson.encode(JsonObject.of("keys", buckets.ranges().toString()));
    }

    /** @throws KvorumException INVALID_REQUEST if the body is not such a request */
    static Buckets decodeRequest(byte[] body) {
        String keys = REQUEST.read(body).text("keys");
        if (keys == null || keys.isEmpty()) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, NAME + " must look like " + EXAMPLE);
        }
        try {
            return Sections.within(KeyRanges.parse(keys));
        } catch (IllegalArgumentException e) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, NAME + " is invalid: " + e.getMessage());
        }
    }

    public static byte[] encode(long[] digests) {
        ByteBuffer bytes = ByteBuffer.allocate(digests.length * Long.BYTES);
        bytes.asLongBuffer().put(digests);
        return bytes.array();
    }

    /**
     * Decodes a response that should have {@code count} digests.
     *
     * @return the digests, or null if the body is empty
     * @throws KvorumException OUTCOME_UNKNOWN if the body has the wrong length
     */
    static long[] decode(byte[] body, int count) {
        if (body.length == 0) {
            return null;
        }
        if (body.length != count * Long.BYTES) {
            throw new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN,
                    "Invalid digest response from the peer: expected " + count * Long.BYTES + " bytes, got "
                            + body.length);
        }
        long[] digests = new long[count];
        ByteBuffer.wrap(body).asLongBuffer().get(digests);
        return digests;
    }
}

package io.kvorum.protocol;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.replication.digest.BucketDigests;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyRanges;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;

/**
 * The wire format of the anti-entropy digests of {@link Buckets}. The first form of request begins a scan, and the
 * second continues it:
 * <pre>{"keys":"0-262144","width":1024}   or   {"scan":7}</pre>
 *
 * <p>The response consists of big-endian 64-bit numbers: the scan's id, the number of records scanned so far and, once
 * the scan is complete, the digest of each bucket.
 */
final class BucketDigestsCodec {
    /** The maximum size of a request. A range takes at most 22 characters. */
    static final int MAX_BYTES = 24 * BucketDigests.Request.MAX_RANGES;

    private static final int HEAD_BYTES = 2 * Long.BYTES;
    private static final String NAME = "The digest request";
    private static final String EXAMPLE = "{\"keys\": \"0-262144\", \"width\": 1024} or {\"scan\": 7}";
    private static final JsonShape REQUEST =
            new JsonShape(NAME, EXAMPLE, Map.of("keys", Kind.TEXT, "width", Kind.NUMBER, "scan", Kind.NUMBER));

    private BucketDigestsCodec() {}

    static Buffer encodeRequest(BucketDigests.Request request) {
        Buckets buckets = request.buckets();
        JsonObject json = buckets == null
                ? JsonObject.of("scan", request.scan())
                : JsonObject.of("keys", buckets.ranges().toString(), "width", buckets.width());
        return PlainJson.encode(json);
    }

    /** @throws KvorumException INVALID_REQUEST if the body is not such a request */
    static BucketDigests.Request decodeRequest(byte[] body) {
        JsonFields fields = REQUEST.read(body);
        String keys = fields.text("keys");
        Long width = fields.number("width");
        Long scan = fields.number("scan");
        if (scan != null && keys == null && width == null) {
            return new BucketDigests.Request(null, scan);
        }
        if (scan != null || keys == null || keys.isEmpty() || width == null) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, NAME + " must look like " + EXAMPLE);
        }
        try {
            return new BucketDigests.Request(new Buckets(KeyRanges.parse(keys), width), 0);
        } catch (IllegalArgumentException e) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, NAME + " is invalid: " + e.getMessage());
        }
    }

    static byte[] encodeAnswer(BucketDigests answer) {
        long[] digests = answer.digests() == null ? new long[0] : answer.digests();
        ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + Long.BYTES * digests.length);
        bytes.asLongBuffer().put(answer.scan()).put(answer.records()).put(digests);
        return bytes.array();
    }

    static BucketDigests decodeAnswer(Buffer body) throws MalformedRecordException {
        if (body == null || body.length() < HEAD_BYTES || body.length() % Long.BYTES != 0) {
            throw MalformedRecordException.content("The digest response is truncated");
        }
        long[] digests = new long[(body.length() - HEAD_BYTES) / Long.BYTES];
        Arrays.setAll(digests, bucket -> body.getLong(HEAD_BYTES + bucket * Long.BYTES));
        return new BucketDigests(body.getLong(0), body.getLong(Long.BYTES), digests.length == 0 ? null : digests);
    }
}

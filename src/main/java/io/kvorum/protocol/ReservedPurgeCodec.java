package io.kvorum.protocol;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.json.fast.ByteScan;
import io.kvorum.replication.purge.ReservedPurgeRequest;
import io.kvorum.request.RequestRules;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The wire format of a purge of reserved keys. The request has a header line, followed by one line per key. The
 * response is the same as in {@link PurgeCodec}.
 * <pre>{"floor":1763846033000,"remove":false}
 * {"key":"hello"}</pre>
 */
public final class ReservedPurgeCodec {
    private static final JsonShape HEAD = new JsonShape(
            "The first line of the body",
            "{\"floor\": …, \"remove\": false}",
            Map.of("floor", Kind.NUMBER, "remove", Kind.FLAG, "without", Kind.TEXT, "number", Kind.NUMBER));
    private static final JsonShape KEY =
            new JsonShape("A line of the body", "{\"key\": \"…\"}", Map.of("key", Kind.TEXT));

    private ReservedPurgeCodec() {}

    public static Buffer encodeRequest(ReservedPurgeRequest request) {
        Buffer body = Buffer.buffer(JsonBytes.object(json -> {
            json.writeNumberField("floor", request.floorMillis());
            json.writeBooleanField("remove", request.remove());
            PurgeCodec.write(request.without(), json);
        }));
        for (String key : request.keys()) {
            body.appendByte((byte) '\n').appendBytes(JsonBytes.object(json -> json.writeStringField("key", key)));
        }
        return body.appendByte((byte) '\n');
    }

    /**
     * Decodes a request body.
     *
     * @throws KvorumException INVALID_REQUEST, INVALID_KEY, or TOO_LARGE if there are too many keys
     */
    public static ReservedPurgeRequest decodeRequest(byte[] body, RequestRules rules) {
        int end = ByteScan.indexOf(body, 0, body.length, (byte) '\n');
        JsonFields head = HEAD.read(Arrays.copyOf(body, end));
        if (!head.has("floor") || !head.has("remove") || head.number("floor") < 0) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, HEAD.what() + " must look like " + HEAD.example());
        }
        List<String> keys = new ArrayList<>();
        for (int from = end + 1; from < body.length; from = end + 1) {
            if (keys.size() == PurgeCodec.MAX_TOMBSTONES) {
                throw new KvorumException(
                        FailureCode.TOO_LARGE,
                        "The body has more than " + PurgeCodec.MAX_TOMBSTONES + " keys",
                        Map.of("limit", PurgeCodec.MAX_TOMBSTONES));
            }
            end = ByteScan.indexOf(body, from, body.length, (byte) '\n');
            keys.add(rules.key(KEY.read(Arrays.copyOfRange(body, from, end)).text("key")));
        }
        return new ReservedPurgeRequest(head.number("floor"), keys, head.flag("remove"), PurgeCodec.exclusion(head));
    }
}

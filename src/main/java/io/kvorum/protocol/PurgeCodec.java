package io.kvorum.protocol;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.json.fast.ByteScan;
import io.kvorum.replication.purge.PurgeRequest;
import io.kvorum.replication.purge.PurgeRequest.Tombstone;
import io.kvorum.request.RequestRules;
import io.kvorum.version.RecordDigest;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Tombstones that have been kept long enough, on the wire. The request has one a line, with when its key was deleted:
 *
 * <pre>{"key":"hello","digest":"00112233445566778899aabbccddeeff","millis":1763846033123}</pre>
 *
 * <p>The answer has {@code true} or {@code false} on a line for each, in their order; or nothing when the node cannot tell now.
 */
public final class PurgeCodec {
    /** Tombstones in one request; the same for all nodes, whatever their configuration says. */
    static final int MAX_TOMBSTONES = 1_024;

    private static final int LONGEST_LINE = 6 * 1_024 + 128;

    /** Room for the longest keys, all of whose characters are escaped. */
    public static final int MAX_BYTES = MAX_TOMBSTONES * LONGEST_LINE;

    private static final JsonShape TOMBSTONE = new JsonShape(
            "A line of the body",
            "{\"key\": \"…\", \"digest\": \"…\", \"millis\": …}",
            Map.of("key", Kind.TEXT, "digest", Kind.TEXT, "millis", Kind.NUMBER));

    private static final byte[] TRUE = "true\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FALSE = "false\n".getBytes(StandardCharsets.US_ASCII);

    private PurgeCodec() {}

    /** The request's body. Whether they are to be removed the path says. */
    public static Buffer encodeRequest(PurgeRequest request) {
        Buffer body = Buffer.buffer();
        for (Tombstone tombstone : request.tombstones()) {
            body.appendBytes(JsonBytes.object(json -> {
                        json.writeStringField("key", tombstone.key());
                        json.writeStringField("digest", tombstone.digest().toString());
                        json.writeNumberField("millis", tombstone.millis());
                    }))
                    .appendByte((byte) '\n');
        }
        return body;
    }

    /**
     * Reads a request's body.
     *
     * @throws KvorumException INVALID_REQUEST, INVALID_KEY, or TOO_LARGE when there are too many
     */
    public static PurgeRequest decodeRequest(byte[] body, boolean remove, RequestRules rules) {
        List<Tombstone> tombstones = new ArrayList<>();
        int from = 0;
        while (from < body.length) {
            if (tombstones.size() == MAX_TOMBSTONES) {
                throw new KvorumException(
                        FailureCode.TOO_LARGE,
                        "The body has more than " + MAX_TOMBSTONES + " tombstones",
                        Map.of("limit", MAX_TOMBSTONES));
            }
            int end = ByteScan.indexOf(body, from, body.length, (byte) '\n');
            tombstones.add(tombstone(TOMBSTONE.read(Arrays.copyOfRange(body, from, end)), rules));
            from = end + 1;
        }
        return new PurgeRequest(tombstones, remove);
    }

    private static Tombstone tombstone(JsonFields fields, RequestRules rules) {
        if (!fields.has("key") || !fields.has("digest") || !fields.has("millis")) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST, TOMBSTONE.what() + " must look like " + TOMBSTONE.example());
        }
        try {
            return new Tombstone(
                    rules.key(fields.text("key")), RecordDigest.parse(fields.text("digest")), fields.number("millis"));
        } catch (IllegalArgumentException e) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, "Invalid tombstone: " + e.getMessage());
        }
    }

    /** The answer's body. */
    public static byte[] encodeAnswer(List<Boolean> answers) {
        StringBuilder lines = new StringBuilder();
        answers.forEach(yes -> lines.append(yes).append('\n'));
        return lines.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Reads an answer's body.
     *
     * @return null when it is empty
     * @throws KvorumException OUTCOME_UNKNOWN when there is not one answer for each
     */
    public static List<Boolean> decodeAnswer(Buffer body, int expected) {
        if (body == null || body.length() == 0) {
            return null;
        }
        List<Boolean> answers = new ArrayList<>(expected);
        for (byte[] line : ResultLines.split(body, expected)) {
            boolean yes = ResultLines.is(line, TRUE);
            if (!yes && !ResultLines.is(line, FALSE)) {
                throw new KvorumException(
                        FailureCode.OUTCOME_UNKNOWN,
                        "The peer sent a malformed purge response: expected true or false");
            }
            answers.add(yes);
        }
        return answers;
    }
}

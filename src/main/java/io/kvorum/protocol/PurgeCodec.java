package io.kvorum.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.cluster.Exclusion;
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
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The wire format of a purge of tombstones that have been kept long enough. The request has one tombstone per line,
 * with the time at which its key was deleted:
 * <pre>{"key":"hello","digest":"00112233445566778899aabbccddeeff","millis":1763846033123}</pre>
 *
 * <p>The response has a line with {@code true} or {@code false} for each tombstone, in the same order. It is empty if
 * the node cannot tell now.
 */
public final class PurgeCodec {
    /**
     * The maximum number of tombstones in a request. It is the same on all nodes, regardless of their configuration.
     */
    static final int MAX_TOMBSTONES = 1_024;

    private static final int LONGEST_LINE = 6 * 1_024 + 128;

    /** The maximum size of a request: enough for the longest keys, with every character escaped. */
    public static final int MAX_BYTES = MAX_TOMBSTONES * LONGEST_LINE;

    private static final JsonShape TOMBSTONE = new JsonShape(
            "A line of the body",
            "{\"key\": \"…\", \"digest\": \"…\", \"millis\": …}",
            Map.of(
                    "key",
                    Kind.TEXT,
                    "digest",
                    Kind.TEXT,
                    "millis",
                    Kind.NUMBER,
                    "without",
                    Kind.TEXT,
                    "number",
                    Kind.NUMBER));

    private static final byte[] TRUE = "true\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FALSE = "false\n".getBytes(StandardCharsets.US_ASCII);

    private PurgeCodec() {}

    /** Encodes the request body. The route, not the body, says whether to remove the tombstones or only to ask. */
    public static Buffer encodeRequest(PurgeRequest request) {
        Buffer body = Buffer.buffer();
        for (Tombstone tombstone : request.tombstones()) {
            body.appendBytes(JsonBytes.object(json -> {
                        json.writeStringField("key", tombstone.key());
                        json.writeStringField("digest", tombstone.digest().toString());
                        json.writeNumberField("millis", tombstone.millis());
                        if (body.length() == 0) {
                            write(request.without(), json);
                        }
                    }))
                    .appendByte((byte) '\n');
        }
        return body;
    }

    /**
     * Decodes a request body.
     *
     * @throws KvorumException INVALID_REQUEST, INVALID_KEY, or TOO_LARGE if there are too many tombstones
     */
    public static PurgeRequest decodeRequest(byte[] body, boolean remove, RequestRules rules) {
        List<Tombstone> tombstones = new ArrayList<>();
        Exclusion without = null;
        int from = 0;
        while (from < body.length) {
            if (tombstones.size() == MAX_TOMBSTONES) {
                throw new KvorumException(
                        FailureCode.TOO_LARGE,
                        "The body has more than " + MAX_TOMBSTONES + " tombstones",
                        Map.of("limit", MAX_TOMBSTONES));
            }
            int end = ByteScan.indexOf(body, from, body.length, (byte) '\n');
            JsonFields line = TOMBSTONE.read(Arrays.copyOfRange(body, from, end));
            without = from == 0 ? exclusion(line) : without;
            tombstones.add(tombstone(line, rules));
            from = end + 1;
        }
        return new PurgeRequest(tombstones, remove, without);
    }

    /** Names the exclusion of a purge, if it has one, in the first line of its request. */
    static void write(Exclusion withoutOrNull, JsonGenerator json) throws IOException {
        if (withoutOrNull != null) {
            json.writeStringField("without", withoutOrNull.node());
            json.writeNumberField("number", withoutOrNull.number());
        }
    }

    /** The exclusion that the first line of a request names; null if it names none. */
    static Exclusion exclusion(JsonFields line) {
        if (line.has("without") != line.has("number")) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST, "A purge must name both \"without\" and \"number\", or neither");
        }
        return line.has("without") ? new Exclusion(line.text("without"), line.number("number")) : null;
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

    public static byte[] encodeAnswer(List<Boolean> answers) {
        StringBuilder lines = new StringBuilder();
        answers.forEach(yes -> lines.append(yes).append('\n'));
        return lines.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Decodes a response body.
     *
     * @return one result per tombstone, or null if the body is empty
     * @throws KvorumException OUTCOME_UNKNOWN unless there is exactly one result per tombstone
     */
    public static List<Boolean> decodeAnswer(Buffer body, int expected) {
        if (body == null || body.length() == 0) {
            return null;
        }
        List<Boolean> answers = new ArrayList<>(expected);
        for (byte[] line : ResultLines.split(body, expected)) {
            boolean yes = ResultLines.matches(line, TRUE);
            if (!yes && !ResultLines.matches(line, FALSE)) {
                throw new KvorumException(
                        FailureCode.OUTCOME_UNKNOWN,
                        "The peer sent a malformed purge response: expected true or false");
            }
            answers.add(yes);
        }
        return answers;
    }
}

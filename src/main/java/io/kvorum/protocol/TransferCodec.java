package io.kvorum.protocol;

import io.kvorum.bus.StorageMessages;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.json.fast.ByteScan;
import io.kvorum.json.fast.Utf8;
import io.kvorum.replication.transfer.TransferOffer;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.replication.transfer.TransferRequest;
import io.kvorum.replication.transfer.TransferScan;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RingMembers;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The wire format of a transfer of key ranges, page by page. The request is one JSON object. Except for the first page,
 * it has the cursor from the previous response:
 * <pre>{"node":"node4","members":"node1,node2,node3,node4","held":"","since":4,"cursor":"7-1"}</pre>
 *
 * <p>In a cluster that has had a move, {@code "keys"} names the ranges explicitly.
 *
 * <p>The response has one record per line, followed by a line with either the next cursor or the end of the transfer:
 * <pre>{"next":"7-2"}   or   {"end":true,"records":1234,"state":"whole"}</pre>
 *
 * <p>A source that has skipped bad blocks adds their ranges to the end, as in {@code "unreadable":"17-18"}.
 *
 * <p>The cursor {@code "offer"} requests a first page too, but lets a large source respond with only this line:
 * <pre>{"offer":"5f3a","records":250000,"state":"whole","inKeyOrder":true}</pre>
 * A source that has made an offer also understands {@code "byIndex":true} and {@code "after":"KEY"}.
 *
 * <p>The last line of a first page or an offer may have {@code "promised"}; see {@link TransferPage}.
 */
public final class TransferCodec {
    private static final String OFFER = "offer";
    private static final String PROMISED = "promised";

    private static final JsonShape REQUEST = new JsonShape(
            "The transfer request",
            "{\"node\": \"node4\", \"members\": \"node1,node4\", \"held\": \"\", \"since\": 4}",
            Map.of(
                    "node",
                    Kind.TEXT,
                    "members",
                    Kind.TEXT,
                    "held",
                    Kind.TEXT,
                    "since",
                    Kind.NUMBER,
                    "keys",
                    Kind.TEXT,
                    "cursor",
                    Kind.TEXT,
                    "byIndex",
                    Kind.FLAG,
                    "after",
                    Kind.TEXT));

    private static final JsonShape LAST_LINE = new JsonShape(
            "the last line",
            "{\"next\": \"7-2\"} or {\"end\": true, \"records\": 1234, \"state\": \"whole\"}",
            Map.of(
                    PROMISED,
                    Kind.NUMBER,
                    "next",
                    Kind.TEXT,
                    "end",
                    Kind.FLAG,
                    "records",
                    Kind.NUMBER,
                    "state",
                    Kind.TEXT,
                    OFFER,
                    Kind.TEXT,
                    "inKeyOrder",
                    Kind.FLAG,
                    "unreadable",
                    Kind.TEXT));

    private TransferCodec() {}

    /**
     * A request for one page of a transfer.
     *
     * @param cursor null for the first page
     */
    public record Asked(TransferRequest request, String cursor) {}

    /**
     * Encodes the request body.
     *
     * @param cursor null for the first page
     */
    public static byte[] encodeRequest(TransferRequest request, String cursor) {
        JsonObject json = new JsonObject()
                .put("node", request.node())
                .put("members", String.join(",", request.members().ids()))
                .put("held", String.join(",", request.held().ids()))
                .put("since", request.since());
        if (request.keys() != null) {
            json.put("keys", request.keys().toString());
        }
        if (cursor != null) {
            json.put("cursor", cursor);
        } else if (request.scan().equals(TransferScan.OFFER)) {
            json.put("cursor", OFFER);
        } else if (request.scan().equals(TransferScan.BY_INDEX)) {
            json.put("byIndex", true);
        } else if (request.scan().afterKey() != null) {
            json.put("after", request.scan().afterKey());
        }
        return PlainJson.encode(json).getBytes();
    }

    /**
     * Decodes a request body.
     *
     * @throws KvorumException INVALID_REQUEST if the body is malformed, or names more nodes than a cluster may have
     */
    public static Asked decodeRequest(byte[] body) {
        JsonFields fields = REQUEST.read(body);
        try {
            Member.requireId(fields.text("node"));
            return new Asked(
                    new TransferRequest(
                            fields.text("node"),
                            members(fields.text("members")),
                            members(fields.text("held")),
                            epoch(fields.number("since")),
                            fields.text("keys") == null ? null : KeyRanges.parse(fields.text("keys")),
                            scan(fields)),
                    OFFER.equals(fields.text("cursor")) ? null : fields.text("cursor"));
        } catch (IllegalArgumentException e) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST, "The transfer request is invalid: " + e.getMessage());
        }
    }

    private static TransferScan scan(JsonFields fields) {
        if (OFFER.equals(fields.text("cursor"))) {
            return TransferScan.OFFER;
        }
        return fields.flag("byIndex") ? TransferScan.BY_INDEX : TransferScan.after(fields.text("after"));
    }

    private static long epoch(Long sent) {
        if (sent != null && sent < 0) {
            throw new IllegalArgumentException("\"since\" must be a non-negative epoch, got " + sent);
        }
        return sent == null ? 0 : sent;
    }

    /**
     * Parses a list of node ids. Its length is limited to the maximum cluster size, because the ring built from it
     * takes memory for each id.
     */
    private static RingMembers members(String joined) {
        if (joined == null || joined.isEmpty()) {
            return RingMembers.NONE;
        }
        String[] ids = joined.split(",", Topology.MAX_MEMBERS + 1);
        if (ids.length > Topology.MAX_MEMBERS) {
            throw new IllegalArgumentException("expected at most " + Topology.MAX_MEMBERS + " node ids");
        }
        for (String id : ids) {
            Member.requireId(id);
        }
        return new RingMembers(List.of(ids));
    }

    /**
     * Encodes a page as the parts of the response body, without copying the records.
     *
     * @param state whether the receiver can rely on this node's records being complete
     */
    public static List<byte[]> encodePage(StorageMessages.Slice slice, TransferPage.State state, long promisedMillis) {
        byte[] newline = {'\n'};
        List<byte[]> parts = new ArrayList<>(2 * slice.lines().size() + 1);
        for (byte[] line : slice.lines()) {
            parts.add(line);
            parts.add(newline);
        }
        JsonObject last = slice.cursor() == null
                ? new JsonObject()
                        .put("end", true)
                        .put("records", slice.total())
                        .put("state", state.wireName())
                : new JsonObject().put("next", slice.cursor());
        if (slice.cursor() == null && !slice.unreadable().isEmpty()) {
            last.put("unreadable", slice.unreadable().toString());
        }
        parts.add(encodeLastLine(last, promisedMillis));
        return parts;
    }

    public static List<byte[]> encodeOffer(TransferOffer offer, long promisedMillis) {
        JsonObject line = new JsonObject()
                .put(OFFER, offer.incarnation())
                .put("records", offer.records())
                .put("state", offer.state().wireName())
                .put("inKeyOrder", offer.inKeyOrder());
        return List.of(encodeLastLine(line, promisedMillis));
    }

    private static byte[] encodeLastLine(JsonObject line, long promisedMillis) {
        if (promisedMillis > 0) {
            line.put(PROMISED, promisedMillis);
        }
        return PlainJson.encode(line).appendString("\n").getBytes();
    }

    /**
     * Decodes a response body.
     *
     * @throws MalformedRecordException if a record is damaged, or the last line is missing
     */
    public static TransferPage decodePage(byte[] body) throws MalformedRecordException {
        List<Record> records = new ArrayList<>();
        int from = 0;
        int last = -1;
        for (int end = lineEnd(body, 0); end < body.length; end = lineEnd(body, from)) {
            if (last >= 0) {
                records.add(RecordCodec.decode(Arrays.copyOfRange(body, last, from - 1)));
            }
            last = from;
            from = end + 1;
        }
        if (last < 0 || from != body.length) {
            throw MalformedRecordException.content("the body is truncated");
        }
        return lastLine(records, Arrays.copyOfRange(body, last, from - 1));
    }

    private static int lineEnd(byte[] body, int from) {
        return ByteScan.indexOf(body, from, body.length, (byte) '\n');
    }

    private static TransferPage lastLine(List<Record> records, byte[] line) throws MalformedRecordException {
        JsonFields fields;
        try {
            fields = LAST_LINE.read(line);
        } catch (KvorumException e) {
            throw MalformedRecordException.content(e.getMessage());
        }
        Long promised = fields.number(PROMISED);
        if (promised != null && (promised <= 0 || promised > HybridTimestamp.MAX_MILLIS)) {
            throw MalformedRecordException.content("\"promised\" must be a time in milliseconds, got " + promised);
        }
        return page(records, fields).promising(promised == null ? 0 : promised);
    }

    private static TransferPage page(List<Record> records, JsonFields fields) throws MalformedRecordException {
        String next = fields.text("next");
        boolean end = fields.flag("end");
        Long total = fields.number("records");
        String named = fields.text("state");
        TransferPage.State state = TransferPage.State.ofWireName(named);
        if (fields.text(OFFER) != null) {
            if (!records.isEmpty() || next != null || end || total == null || total < 0 || state == null) {
                throw MalformedRecordException.content(
                        "an offer must be the only line, with \"records\" and \"state\"");
            }
            return TransferPage.of(new TransferOffer(fields.text(OFFER), state, total, fields.flag("inKeyOrder")));
        }
        if (next != null && !end && total == null && named == null) {
            return new TransferPage(records, sendable(next), 0, null);
        }
        if (next == null && end && total != null && total >= 0 && state != null) {
            return new TransferPage(records, null, total, state).without(unreadable(fields.text("unreadable")));
        }
        throw MalformedRecordException.content("the last line has no valid \"next\" or \"end\" field");
    }

    private static KeyRanges unreadable(String textOrNull) throws MalformedRecordException {
        try {
            return textOrNull == null ? KeyRanges.NONE : KeyRanges.parse(textOrNull);
        } catch (IllegalArgumentException e) {
            throw MalformedRecordException.content("\"unreadable\" is invalid: " + e.getMessage());
        }
    }

    /** Checks that the cursor can be sent back unchanged. A JSON escape can express text that UTF-8 cannot encode. */
    private static String sendable(String cursor) throws MalformedRecordException {
        try {
            return Utf8.requireEncodable(cursor);
        } catch (IllegalArgumentException e) {
            throw MalformedRecordException.content("the cursor is not valid Unicode");
        }
    }
}

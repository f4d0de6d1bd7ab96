package io.kvorum.protocol;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.json.fast.ByteScan;
import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.request.RequestRules;
import io.kvorum.version.Base;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Steps of rounds and the votes on them, on the wire. Each has two lines: a head, and a record or {@code null}.
 *
 * <pre>{"list":"…","key":"hello"}                                   looks
 * {"list":"…","key":"hello","promise":"1763846033123.00000"}   reserves; "turn":"borrow" asks for the key's turn too
 * {"list":"…"}                                                 writes the record
 * {"list":"…","afterValue":"1763846033120.00000"}              reserves and writes, see {@link Base}; or "afterNone"
 *
 * {"clock":"1763846033124"}                yes, with the record that the node held
 * {"clock":"1763846033124","floor":"…"}    the same to a reservation, from a node that has a promise floor
 * {"later":"1763846033125.00000"}          the round is too old
 * {"ok":false,"code":"…","detail":"…"}     the node cannot vote</pre>
 *
 * <p>Builds before 0.4.0 refuse a whole call in which a step names a base.
 */
public final class VoteCodec {
    private static final int HEAD_WITHOUT_KEY = 160;
    /** Bytes of a character that JSON escapes. */
    private static final int ESCAPED = 6;

    static final int MAX_HEAD = HEAD_WITHOUT_KEY + ESCAPED * RequestRules.LONGEST_KEY;

    private static final byte[] NULL = "null\n".getBytes(StandardCharsets.US_ASCII);
    private static final String AFTER_VALUE = "afterValue";
    private static final String AFTER_NONE = "afterNone";
    private static final JsonShape STEP = new JsonShape(
            "The Paxos message",
            "{\"list\": \"…\", \"key\": \"…\"}",
            Map.of(
                    "list",
                    Kind.TEXT,
                    "key",
                    Kind.TEXT,
                    "promise",
                    Kind.TEXT,
                    "turn",
                    Kind.TEXT,
                    AFTER_VALUE,
                    Kind.TEXT,
                    AFTER_NONE,
                    Kind.TEXT));
    private static final JsonShape VOTE = new JsonShape(
            "The vote", "{\"clock\": \"…\"}", Map.of("clock", Kind.TEXT, "floor", Kind.TEXT, "later", Kind.TEXT));

    private VoteCodec() {}

    /** Bytes that a step takes in a body, at most. */
    public static int length(Step step) {
        return HEAD_WITHOUT_KEY
                + (step.record() == null
                        ? ESCAPED * step.key().length()
                        : step.record().line().length);
    }

    /** The request's body. */
    public static Buffer encodeRequest(List<Step> steps) {
        ByteArrayOutputStream body = new ByteArrayOutputStream(2 * HEAD_WITHOUT_KEY * steps.size());
        for (Step step : steps) {
            add(body, "{\"list\":\"" + step.list() + (step.borrowsTurn() ? "\",\"turn\":\"borrow" : ""));
            Base base = step.base();
            if (base != null) {
                add(body, "\",\"" + (base.hasValue() ? AFTER_VALUE : AFTER_NONE) + "\":\"" + base.round());
            }
            if (step.record() == null) {
                add(body, "\",\"key\":\"");
                body.writeBytes(JsonStringEncoder.getInstance().quoteAsUTF8(step.key()));
            }
            add(body, step.promise() == null ? "\"}\n" : "\",\"promise\":\"" + step.promise() + "\"}\n");
            addRecord(body, step.record());
        }
        return Buffer.buffer(body.toByteArray());
    }

    /**
     * Reads a request's body.
     *
     * @throws KvorumException when any step breaks a rule
     */
    public static List<Step> decodeRequest(byte[] body, RequestRules rules) {
        List<Step> steps = new ArrayList<>();
        try {
            int from = 0;
            while (from < body.length) {
                int middle = ByteScan.indexOf(body, from, body.length, (byte) '\n');
                require(middle < body.length, "the second line (a record or null) is missing");
                int end = ByteScan.indexOf(body, middle + 1, body.length, (byte) '\n');
                JsonFields head = STEP.read(Arrays.copyOfRange(body, from, middle));
                Step step = step(head, record(Arrays.copyOfRange(body, middle + 1, end)), rules);
                steps.add(head.has("turn") ? step.borrowingTurn() : step);
                from = end + 1;
            }
            return steps;
        } catch (MalformedRecordException | IllegalArgumentException e) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "Paxos message " + (steps.size() + 1) + " in the batch is malformed: " + e.getMessage());
        }
    }

    private static Step step(JsonFields head, Record record, RequestRules rules) {
        String list = head.text("list");
        require(list != null, "\"list\" is missing");
        if (record == null) {
            String key = rules.key(head.text("key"));
            return head.has("promise")
                    ? Step.prepare(list, key, HybridTimestamp.parse(head.text("promise")))
                    : Step.read(list, key);
        }
        rules.key(record.key());
        Versioned written = record.versioned();
        require(
                written.siblings().size() == 1
                        && written.last().isOfRound()
                        && written.promised().equals(written.maxTimestamp()),
                "a proposal must contain exactly one write, with the timestamp from the prepare phase");
        boolean hasValue = head.has(AFTER_VALUE);
        String after = head.text(hasValue ? AFTER_VALUE : AFTER_NONE);
        return after == null
                ? Step.accept(list, record)
                : Step.combined(list, record, new Base(HybridTimestamp.parse(after), hasValue));
    }

    /** The answer's body. */
    public static byte[] encodeAnswer(List<Vote> votes) {
        ByteArrayOutputStream body = new ByteArrayOutputStream(HEAD_WITHOUT_KEY * votes.size());
        for (Vote vote : votes) {
            if (vote.failure() != null) {
                body.writeBytes(ResultLines.encode(vote.failure()));
            } else {
                add(
                        body,
                        (vote.isYes() ? "{\"clock\":\"" + vote.clockMillis() : "{\"later\":\"" + vote.later())
                                + (vote.floorMillis() == 0 ? "" : "\",\"floor\":\"" + vote.floorMillis())
                                + "\"}\n");
            }
            addRecord(body, vote.held());
        }
        return body.toByteArray();
    }

    /**
     * Reads an answer's body; a vote that is not readable is a failed one.
     *
     * @throws KvorumException OUTCOME_UNKNOWN when there is not one for each step
     */
    public static List<Future<Vote>> decodeAnswer(Buffer body, List<Step> steps) {
        List<byte[]> lines = ResultLines.split(body, 2 * steps.size());
        List<Future<Vote>> votes = new ArrayList<>(steps.size());
        for (int i = 0; i < steps.size(); i++) {
            votes.add(Future.succeededFuture(
                    vote(lines.get(2 * i), lines.get(2 * i + 1), steps.get(i).key())));
        }
        return votes;
    }

    private static Vote vote(byte[] first, byte[] second, String key) {
        if (ResultLines.isFailure(first)) {
            return Vote.failed(ResultLines.failure(first));
        }
        try {
            JsonFields head = VOTE.read(first);
            if (head.has("later")) {
                return Vote.overtakenBy(HybridTimestamp.parse(head.text("later")));
            }
            Record held = record(second);
            require(held == null || held.key().equals(key), "it contains data for the wrong key");
            return Vote.promised(
                    held,
                    Long.parseLong(head.text("clock")),
                    head.has("floor") ? Long.parseLong(head.text("floor")) : 0);
        } catch (MalformedRecordException | IllegalArgumentException | KvorumException e) {
            return Vote.failed(new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN, "The node's response is invalid (" + e.getMessage() + ")"));
        }
    }

    private static Record record(byte[] line) throws MalformedRecordException {
        return ResultLines.is(line, NULL) ? null : RecordCodec.decode(line);
    }

    private static void addRecord(ByteArrayOutputStream body, Record recordOrNull) {
        if (recordOrNull == null) {
            body.writeBytes(NULL);
        } else {
            body.writeBytes(recordOrNull.line());
            body.write('\n');
        }
    }

    private static void add(ByteArrayOutputStream body, String ascii) {
        body.writeBytes(ascii.getBytes(StandardCharsets.US_ASCII));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}

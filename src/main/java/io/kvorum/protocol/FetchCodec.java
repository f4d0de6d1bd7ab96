package io.kvorum.protocol;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.bus.StorageMessages.Found;
import io.kvorum.bus.StorageMessages.Wanted;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonShape;
import io.kvorum.json.fast.ByteScan;
import io.kvorum.json.fast.FastJson;
import io.kvorum.replication.Replicas;
import io.kvorum.request.RequestRules;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.kvorum.version.RecordDigest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Keys that one node asks another for, on the wire. The request has one key a line, with the digest of what the asker holds of
 * it, if anything:
 *
 * <pre>"hello"   or   {"key":"hello","digest":"00112233445566778899aabbccddeeff"}</pre>
 *
 * <p>The answer has one line for each, in their order: the record, as {@link RecordCodec} writes it, or one of
 *
 * <pre>null                                     the node never heard of the key
 * {"same":true}                            it holds the same as the asker
 * {"ok":false,"code":"…","detail":"…"}     it cannot tell yet, or put the record off ({@link #PUT_OFF})</pre>
 */
public final class FetchCodec {
    /**
     * What a replica answers in place of a record for which its answer has no more room: it is to be asked again. This
     * instance and no other.
     */
    @SuppressWarnings("StaticAssignmentOfThrowable") // it has neither a stack trace nor anything that changes
    public static final KvorumException PUT_OFF = new KvorumException(
            FailureCode.OVERLOADED, "The batch response has no room left for this record; try again");

    private static final byte[] PUT_OFF_LINE = ResultLines.encode(PUT_OFF);
    private static final byte[] NULL = "null\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SAME = "{\"same\":true}\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NEWLINE = {'\n'};

    private static final byte[] KEY_END = "\"\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] HELD = "{\"key\":\"".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] DIGEST = "\",\"digest\":\"".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] HELD_END = "\"}\n".getBytes(StandardCharsets.US_ASCII);

    private static final String WHAT = "The body";

    private FetchCodec() {}

    /**
     * A key that a peer is asked for.
     *
     * @param held what this node holds of it, null when it holds nothing
     */
    public record Asked(String key, Replicas.Held held) {
        /** Bytes that it takes in a body, about. */
        public int length() {
            return 2 * key.length() + (held == null ? 3 : 57);
        }
    }

    /** The request's body. */
    public static Buffer encodeRequest(List<Asked> asked) {
        FastJson body = new FastJson(80 * asked.size());
        for (Asked one : asked) {
            byte[] key = one.key().getBytes(StandardCharsets.UTF_8);
            if (one.held() == null) {
                body.put('"');
                body.putText(key);
                body.put(KEY_END);
            } else {
                body.put(HELD);
                body.putText(key);
                body.put(DIGEST);
                body.put(one.held().digest().ascii());
                body.put(HELD_END);
            }
        }
        return Buffer.buffer(body.length()).appendBytes(body.bytes(), 0, body.length());
    }

    /**
     * Reads a request's body.
     *
     * @param maxKeys keys in one batch
     * @throws KvorumException INVALID_REQUEST, INVALID_KEY, or TOO_LARGE when there are more
     */
    public static List<Wanted> decodeRequest(byte[] body, int maxKeys, RequestRules rules) {
        List<Wanted> plain = plainOrNull(body, maxKeys, rules);
        return plain != null ? plain : parsed(body, maxKeys, rules);
    }

    /** The usual body without a parser: each line has a digest, and no key an escape. Null for anything else, good or bad. */
    private static List<Wanted> plainOrNull(byte[] body, int maxKeys, RequestRules rules) {
        List<Wanted> wanted = new ArrayList<>();
        for (int line = 0; line < body.length; ) {
            int key = line + HELD.length;
            int keyEnd = ByteScan.plainEnd(body, key, body.length);
            int digest = keyEnd + DIGEST.length;
            int digestEnd = digest + RecordDigest.TEXT_LENGTH;
            boolean isPlain = ByteScan.hasAt(body, line, HELD)
                    && ByteScan.hasAt(body, keyEnd, DIGEST)
                    && ByteScan.hasAt(body, digestEnd, HELD_END)
                    && ByteScan.plainEnd(body, digest, digestEnd) == digestEnd;
            if (!isPlain || wanted.size() == maxKeys) {
                return null;
            }
            wanted.add(new Wanted(rules.key(ascii(body, key, keyEnd)), digest(ascii(body, digest, digestEnd))));
            line = digestEnd + HELD_END.length;
        }
        return wanted;
    }

    private static String ascii(byte[] body, int from, int to) {
        return new String(body, from, to - from, StandardCharsets.ISO_8859_1);
    }

    private static List<Wanted> parsed(byte[] body, int maxKeys, RequestRules rules) {
        List<Wanted> wanted = new ArrayList<>();
        try (JsonParser json = JsonShape.parser(WHAT, body)) {
            int lastLine = 0;
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                int line = json.currentTokenLocation().getLineNr();
                if (line == lastLine) {
                    throw malformed();
                }
                if (wanted.size() == maxKeys) {
                    throw new KvorumException(
                            FailureCode.TOO_LARGE,
                            "A replica rejected an internal batch that exceeded its limit of " + maxKeys
                                    + " keys (limits.batchRecords)",
                            Map.of("limit", maxKeys));
                }
                wanted.add(wanted(json, token, rules));
                lastLine = json.currentTokenLocation().getLineNr();
                if (lastLine != line) {
                    throw malformed();
                }
            }
            return wanted;
        } catch (JsonProcessingException e) {
            throw JsonShape.notJson(WHAT, e);
        } catch (IOException e) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, WHAT + " is not valid JSON: " + e.getMessage());
        }
    }

    private static Wanted wanted(JsonParser json, JsonToken first, RequestRules rules) throws IOException {
        if (first == JsonToken.VALUE_STRING) {
            return new Wanted(rules.key(json.getText()), null);
        }
        if (first != JsonToken.START_OBJECT) {
            throw malformed();
        }
        String key = rules.key(text(json, "key"));
        RecordDigest held = digest(text(json, "digest"));
        if (json.nextToken() != JsonToken.END_OBJECT) {
            throw malformed();
        }
        return new Wanted(key, held);
    }

    private static String text(JsonParser json, String name) throws IOException {
        boolean named =
                json.nextToken() == JsonToken.FIELD_NAME && json.currentName().equals(name);
        if (!named || json.nextToken() != JsonToken.VALUE_STRING) {
            throw malformed();
        }
        return json.getText();
    }

    private static RecordDigest digest(String text) {
        try {
            return RecordDigest.parse(text);
        } catch (IllegalArgumentException e) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, WHAT + " is invalid: " + e.getMessage());
        }
    }

    private static KvorumException malformed() {
        return new KvorumException(
                FailureCode.INVALID_REQUEST,
                WHAT
                        + " must contain one key per line, either as a JSON string or as {\"key\": …, \"digest\": …},"
                        + " where \"digest\" is the digest of the sender's record");
    }

    /**
     * The answer's body in parts, in which no record is copied; never to be modified.
     *
     * @param found one entry for each key
     * @param refusals null when there are none, else one entry for each key, null where it may be told
     */
    public static List<byte[]> encodeAnswer(List<Found> found, List<KvorumException> refusals) {
        List<byte[]> parts = new ArrayList<>(2 * found.size());
        for (int i = 0; i < found.size(); i++) {
            Found one = found.get(i);
            if (refusals != null && refusals.get(i) != null) {
                parts.add(ResultLines.encode(refusals.get(i)));
            } else if (one.same()) {
                parts.add(SAME);
            } else if (one.record() != null) {
                parts.add(one.record().line());
                parts.add(NEWLINE);
            } else {
                parts.add(one.putOff() ? PUT_OFF_LINE : NULL);
            }
        }
        return parts;
    }

    /**
     * Reads an answer's body.
     *
     * @param asked the keys that were asked for
     * @return the record of each, null when the node never heard of the key
     * @throws KvorumException OUTCOME_UNKNOWN when there is not one line for each
     */
    public static List<Future<Record>> decodeAnswer(Buffer body, List<Asked> asked) {
        List<Future<Record>> results = new ArrayList<>(asked.size());
        List<byte[]> lines = ResultLines.split(body, asked.size());
        for (int i = 0; i < asked.size(); i++) {
            results.add(result(lines.get(i), asked.get(i)));
        }
        return results;
    }

    private static Future<Record> result(byte[] line, Asked asked) {
        if (asked.held() != null && ResultLines.is(line, SAME)) {
            return Future.succeededFuture(asked.held().record());
        }
        if (ResultLines.is(line, NULL)) {
            return Future.succeededFuture(null);
        }
        if (ResultLines.is(line, PUT_OFF_LINE)) {
            return Future.failedFuture(PUT_OFF);
        }
        if (ResultLines.isFailure(line)) {
            return Future.failedFuture(ResultLines.failure(line));
        }
        try {
            Record record = RecordCodec.decode(line);
            if (!record.key().equals(asked.key())) {
                return Future.failedFuture(new KvorumException(
                        FailureCode.OUTCOME_UNKNOWN, "A replica returned a record for the wrong key"));
            }
            return Future.succeededFuture(record);
        } catch (MalformedRecordException e) {
            return Future.failedFuture(new KvorumException(FailureCode.BAD_CHECKSUM, e.getMessage()));
        }
    }
}

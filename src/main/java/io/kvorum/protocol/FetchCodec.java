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
import io.kvorum.storage.BadBlock;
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
 * The wire format of a read from a replica. The request has one key per line, with the digest of the sender's own
 * record if it has one:
 * <pre>"hello"   or   {"key":"hello","digest":"00112233445566778899aabbccddeeff"}</pre>
 *
 * <p>The response has one line per key, in the same order. A line is either the record, as {@link RecordCodec} writes
 * it, or one of
 * <pre>null                                     the replica does not know the key
 * {"same":true}                            the replica holds the same record as the sender
 * {"ok":false,"code":"…","detail":"…"}     the replica cannot tell yet, or omitted the record ({@link #OMITTED})</pre>
 */
public final class FetchCodec {
    /**
     * The failure that a replica returns for a record that no longer fits into the response. The sender should ask for
     * that key again. Decoding always yields this very instance, so callers can compare by identity.
     */
    @SuppressWarnings("StaticAssignmentOfThrowable") // it is immutable and has no stack trace
    public static final KvorumException OMITTED = new KvorumException(
            FailureCode.OVERLOADED, "The batch response has no room left for this record; try again");

    private static final byte[] OMITTED_LINE = ResultLines.encode(OMITTED);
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
     * A key to fetch from a peer.
     *
     * @param held this node's own record of the key, or null if it has none
     */
    public record FetchItem(String key, Replicas.DigestedRecord held) {
        /** The approximate number of bytes that this key takes in a request body. */
        public int length() {
            return 2 * key.length() + (held == null ? 3 : 57);
        }
    }

    public static Buffer encodeRequest(List<FetchItem> items) {
        FastJson body = new FastJson(80 * items.size());
        for (FetchItem one : items) {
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
     * Decodes a request body.
     *
     * @param maxKeys the maximum number of keys in a batch
     * @throws KvorumException INVALID_REQUEST, INVALID_KEY, or TOO_LARGE if there are too many keys
     */
    public static List<Wanted> decodeRequest(byte[] body, int maxKeys, RequestRules rules) {
        List<Wanted> plain = decodeFastOrNull(body, maxKeys, rules);
        return plain != null ? plain : decodeWithParser(body, maxKeys, rules);
    }

    /**
     * The fast path, which needs no JSON parser: every line has a digest, and no key has an escape. Returns null for
     * any other body, valid or not.
     */
    private static List<Wanted> decodeFastOrNull(byte[] body, int maxKeys, RequestRules rules) {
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

    private static List<Wanted> decodeWithParser(byte[] body, int maxKeys, RequestRules rules) {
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
     * Encodes the response body as a list of parts, so that no record is copied. The parts must not be modified.
     *
     * @param found one entry per key
     * @param refusals the refused reads, by the index of their key
     */
    public static List<byte[]> encodeResponse(List<Found> found, Map<Integer, KvorumException> refusals) {
        List<byte[]> parts = new ArrayList<>(2 * found.size());
        for (int i = 0; i < found.size(); i++) {
            Found one = found.get(i);
            if (refusals.containsKey(i)) {
                parts.add(ResultLines.encode(refusals.get(i)));
            } else if (one.unreadable()) {
                parts.add(ResultLines.encode(BadBlock.failure()));
            } else if (one.same()) {
                parts.add(SAME);
            } else if (one.record() != null) {
                parts.add(one.record().line());
                parts.add(NEWLINE);
            } else {
                parts.add(one.omitted() ? OMITTED_LINE : NULL);
            }
        }
        return parts;
    }

    /**
     * Decodes a response body.
     *
     * @param items the keys of the request
     * @return the record of each key, or null for a key that the replica does not know
     * @throws KvorumException OUTCOME_UNKNOWN unless there is exactly one line per key
     */
    public static List<Future<Record>> decodeResponse(Buffer body, List<FetchItem> items) {
        List<Future<Record>> results = new ArrayList<>(items.size());
        List<byte[]> lines = ResultLines.split(body, items.size());
        for (int i = 0; i < items.size(); i++) {
            results.add(decodeResult(lines.get(i), items.get(i)));
        }
        return results;
    }

    private static Future<Record> decodeResult(byte[] line, FetchItem item) {
        if (item.held() != null && ResultLines.matches(line, SAME)) {
            return Future.succeededFuture(item.held().record());
        }
        if (ResultLines.matches(line, NULL)) {
            return Future.succeededFuture(null);
        }
        if (ResultLines.matches(line, OMITTED_LINE)) {
            return Future.failedFuture(OMITTED);
        }
        if (ResultLines.isFailure(line)) {
            return Future.failedFuture(ResultLines.decodeFailure(line));
        }
        try {
            Record record = RecordCodec.decode(line);
            if (!record.key().equals(item.key())) {
                return Future.failedFuture(new KvorumException(
                        FailureCode.OUTCOME_UNKNOWN, "A replica returned a record for the wrong key"));
            }
            return Future.succeededFuture(record);
        } catch (MalformedRecordException e) {
            return Future.failedFuture(new KvorumException(FailureCode.BAD_CHECKSUM, e.getMessage()));
        }
    }
}

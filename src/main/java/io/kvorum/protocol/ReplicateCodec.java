package io.kvorum.protocol;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.fast.ByteScan;
import io.kvorum.request.RequestRules;
import io.kvorum.runtime.VertxNetty;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Records that one node gives another to keep, on the wire. The request has one record a line, as {@link RecordCodec} writes
 * it. The answer has one line for each, in their order:
 *
 * <pre>{"ok":true}   or   {"ok":false,"code":"clock_skew","detail":"…"}</pre>
 */
public final class ReplicateCodec {
    private static final byte[] OK = "{\"ok\":true}\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NEWLINE = {'\n'};

    /** Lines that are longer on average are not copied for each peer. Shorter ones cost less to copy than to keep apart. */
    private static final int COPIED_BYTES = 4 * 1024;

    private ReplicateCodec() {}

    /** The request's body. */
    public static Buffer encodeRequest(List<Record> records) {
        int length = 0;
        for (Record record : records) {
            length += record.line().length + 1;
        }
        if (length > (long) COPIED_BYTES * records.size()) {
            List<byte[]> parts = new ArrayList<>(2 * records.size());
            for (Record record : records) {
                parts.add(record.line());
                parts.add(NEWLINE);
            }
            return VertxNetty.wrap(parts);
        }
        Buffer body = Buffer.buffer(length);
        for (Record record : records) {
            body.appendBytes(record.line()).appendByte((byte) '\n');
        }
        return body;
    }

    /**
     * Reads a request's body.
     *
     * @param maxRecords lines in one batch
     * @throws KvorumException TOO_LARGE when there are more
     */
    public static Batch decodeRequest(byte[] body, int maxRecords, RequestRules rules) {
        Batch batch = new Batch();
        int from = 0;
        while (from < body.length) {
            int end = ByteScan.indexOf(body, from, body.length, (byte) '\n');
            if (end > from) {
                if (batch.size() == maxRecords) {
                    throw new KvorumException(
                            FailureCode.TOO_LARGE,
                            "A replica rejected an internal batch that exceeded its limit of " + maxRecords
                                    + " records (limits.batchRecords)",
                            Map.of("limit", maxRecords));
                }
                batch.add(Arrays.copyOfRange(body, from, end), rules);
            }
            from = end + 1;
        }
        return batch;
    }

    /**
     * Records that came in one body, each good or bad on its own: one damaged line must not hold up the others. Collects the
     * result of each in the order they came.
     */
    public static final class Batch {
        private final List<Record> good = new ArrayList<>();
        /** One entry for each line: null for a good record, else what is wrong. */
        private final List<KvorumException> failures = new ArrayList<>();

        private Batch() {}

        private void add(byte[] line, RequestRules rules) {
            try {
                Record record = RecordCodec.decode(line);
                rules.key(record.key());
                good.add(record);
                failures.add(null);
            } catch (MalformedRecordException e) {
                failures.add(new KvorumException(
                        e.checksumFailed() ? FailureCode.BAD_CHECKSUM : FailureCode.INVALID_REQUEST, e.getMessage()));
            } catch (KvorumException e) {
                failures.add(e);
            }
        }

        /** Lines that came, good and bad. */
        public int size() {
            return failures.size();
        }

        /** The records whose lines are in order. */
        public List<Record> good() {
            return good;
        }

        /** What became of each line, given what became of each good record; null where nothing is wrong. */
        public List<KvorumException> results(List<KvorumException> merged) {
            List<KvorumException> results = new ArrayList<>(failures.size());
            int next = 0;
            for (KvorumException failure : failures) {
                results.add(failure != null ? failure : merged.get(next++));
            }
            return results;
        }
    }

    /**
     * The answer's body.
     *
     * @param results one for each record, null for one that is stored
     */
    public static byte[] encodeAnswer(List<KvorumException> results) {
        List<byte[]> lines = new ArrayList<>(results.size());
        int length = 0;
        for (KvorumException failure : results) {
            byte[] line = failure == null ? OK : ResultLines.encode(failure);
            lines.add(line);
            length += line.length;
        }
        byte[] body = new byte[length];
        int at = 0;
        for (byte[] line : lines) {
            System.arraycopy(line, 0, body, at, line.length);
            at += line.length;
        }
        return body;
    }

    /** The answer's body when the record came alone, as JSON, and is stored. */
    public static byte[] encodeStored() {
        return Arrays.copyOf(OK, OK.length - 1);
    }

    /**
     * Reads an answer's body.
     *
     * @param records how many were sent
     * @return what became of each; of one whose line is not readable nobody knows whether it was stored
     * @throws KvorumException OUTCOME_UNKNOWN when there is not one line for each
     */
    public static List<Future<Void>> decodeAnswer(Buffer body, int records) {
        List<Future<Void>> results = new ArrayList<>(records);
        for (byte[] line : ResultLines.split(body, records)) {
            results.add(
                    ResultLines.is(line, OK)
                            ? Future.succeededFuture()
                            : Future.failedFuture(ResultLines.failure(line)));
        }
        return results;
    }
}

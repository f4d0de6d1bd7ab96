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
import java.util.Optional;

/**
 * The wire format of a batch of records for a replica to store. The request has one record per line, as
 * {@link RecordCodec} writes it. The response has one line per record, in the same order:
 * <pre>{"ok":true}   or   {"ok":false,"code":"clock_skew","detail":"…"}</pre>
 */
public final class ReplicateCodec {
    private static final byte[] OK = "{\"ok\":true}\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NEWLINE = {'\n'};

    /**
     * Lines above this average length are wrapped instead of being copied for each peer. Shorter lines are cheaper to
     * copy than to wrap.
     */
    private static final int COPIED_BYTES = 4 * 1024;

    private ReplicateCodec() {}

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
     * Decodes a request body.
     *
     * @param maxRecords the maximum number of records in a batch
     * @throws KvorumException TOO_LARGE if there are too many records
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
     * The records of one request. Each line is validated on its own, so that one damaged line does not hold up the
     * others. The results keep the order of the lines.
     */
    public static final class Batch {
        private final List<Record> validRecords = new ArrayList<>();
        /** For each line, why it is invalid, if it is. */
        private final List<Optional<KvorumException>> failures = new ArrayList<>();

        private Batch() {}

        private void add(byte[] line, RequestRules rules) {
            try {
                Record record = RecordCodec.decode(line);
                rules.key(record.key());
                validRecords.add(record);
                failures.add(Optional.empty());
            } catch (MalformedRecordException e) {
                failures.add(Optional.of(new KvorumException(
                        e.checksumFailed() ? FailureCode.BAD_CHECKSUM : FailureCode.INVALID_REQUEST, e.getMessage())));
            } catch (KvorumException e) {
                failures.add(Optional.of(e));
            }
        }

        /** The number of lines, valid or not. */
        public int size() {
            return failures.size();
        }

        /** The records of the valid lines. */
        public List<Record> validRecords() {
            return validRecords;
        }

        /** Returns each line's failure, if any, given the outcome of storing each valid record. */
        public List<Optional<KvorumException>> results(List<Optional<KvorumException>> merged) {
            List<Optional<KvorumException>> results = new ArrayList<>(failures.size());
            int next = 0;
            for (Optional<KvorumException> failure : failures) {
                results.add(failure.isPresent() ? failure : merged.get(next++));
            }
            return results;
        }
    }

    /**
     * Encodes the response body.
     *
     * @param results each record's failure, if any
     */
    public static byte[] encodeResponse(List<Optional<KvorumException>> results) {
        List<byte[]> lines = new ArrayList<>(results.size());
        int length = 0;
        for (Optional<KvorumException> failure : results) {
            byte[] line = failure.map(ResultLines::encode).orElse(OK);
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

    /** The response body for a stored record that was sent alone, as JSON. */
    public static byte[] encodeStored() {
        return Arrays.copyOf(OK, OK.length - 1);
    }

    /**
     * Decodes a response body.
     *
     * @param records the number of records sent
     * @return the result for each record. If a line is unreadable, the outcome for its record is unknown
     * @throws KvorumException OUTCOME_UNKNOWN unless there is exactly one line per record
     */
    public static List<Future<Void>> decodeResponse(Buffer body, int records) {
        List<Future<Void>> results = new ArrayList<>(records);
        for (byte[] line : ResultLines.split(body, records)) {
            results.add(
                    ResultLines.matches(line, OK)
                            ? Future.succeededFuture()
                            : Future.failedFuture(ResultLines.decodeFailure(line)));
        }
        return results;
    }
}

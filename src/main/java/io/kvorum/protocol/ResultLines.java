package io.kvorum.protocol;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.json.fast.ByteScan;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The format that all batch responses share: one line per item, in request order. The line for a failure looks like
 * this:
 * <pre>{"ok":false,"code":"clock_skew","detail":"…"}</pre>
 */
final class ResultLines {
    /** The prefix of a failure line. No record begins this way. */
    private static final byte[] FAILED = "{\"ok\":false".getBytes(StandardCharsets.US_ASCII);

    private static final JsonShape RESULT = new JsonShape(
            "The peer's result",
            "{\"ok\": false, \"code\": \"…\", \"detail\": \"…\"}",
            Map.of("ok", Kind.FLAG, "code", Kind.TEXT, "detail", Kind.TEXT));

    private ResultLines() {}

    /** Splits a response into the expected number of lines, without their newlines. */
    static List<byte[]> split(Buffer body, int expected) {
        List<byte[]> lines = new ArrayList<>(expected);
        byte[] bytes = body == null ? new byte[0] : body.getBytes();
        int from = 0;
        while (from < bytes.length) {
            int end = ByteScan.indexOf(bytes, from, bytes.length, (byte) '\n');
            lines.add(Arrays.copyOfRange(bytes, from, end));
            from = end + 1;
        }
        if (lines.size() != expected) {
            throw new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN,
                    "A replica returned the wrong number of results (expected " + expected + ", got " + lines.size()
                            + ")");
        }
        return lines;
    }

    /** Whether a received line, which has no newline, equals a written line, which has one. */
    static boolean matches(byte[] line, byte[] written) {
        return Arrays.equals(line, 0, line.length, written, 0, written.length - 1);
    }

    /** Encodes a failure as a line, including the newline. */
    static byte[] encode(KvorumException failure) {
        byte[] object = JsonBytes.object(json -> {
            json.writeBooleanField("ok", false);
            json.writeStringField("code", failure.code().code());
            json.writeStringField("detail", failure.getMessage());
        });
        byte[] line = Arrays.copyOf(object, object.length + 1);
        line[object.length] = '\n';
        return line;
    }

    static boolean isFailure(byte[] line) {
        return ByteScan.hasAt(line, 0, FAILED);
    }

    /**
     * Decodes a failure line. A malformed line or an unknown code yields OUTCOME_UNKNOWN, because only an intact
     * failure may claim that nothing was applied.
     */
    static KvorumException decodeFailure(byte[] line) {
        try {
            JsonFields result = RESULT.read(line);
            if (isFailure(line)) {
                String detail = result.text("detail");
                return new KvorumException(
                        FailureCode.fromCode(result.text("code")).orElse(FailureCode.OUTCOME_UNKNOWN),
                        detail == null ? "no detail given" : detail);
            }
        } catch (KvorumException unreadable) {
            // Reported below, like any other malformed result.
        }
        return new KvorumException(FailureCode.OUTCOME_UNKNOWN, "A replica returned a malformed result");
    }
}

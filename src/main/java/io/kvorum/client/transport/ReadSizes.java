package io.kvorum.client.transport;

import io.kvorum.client.GetResult;
import io.kvorum.client.SiblingView;
import io.kvorum.request.DetachedForm;
import io.kvorum.version.Value;

/**
 * A prediction, based on recent reads, of whether the next read will return a large value. Such a read should be sent
 * alone, because it then gets the {@link DetachedForm}, which saves more than a batch does. A few large values among
 * small ones do not change the prediction. Results are recorded on one context, and any thread may read the prediction.
 */
final class ReadSizes {
    /** From about this size on, a value in JSON costs more than a request of its own. */
    static final int LARGE_BYTES = 32 * 1024;

    /** An escape interrupts the node's and the client's copying, which costs about as much as this many plain bytes. */
    private static final int BYTES_PER_ESCAPE = 8;

    /** Escapes are counted in this many bytes from the middle of a value, because a file often begins with a comment. */
    private static final int SAMPLE_BYTES = 512;

    private static final int HIGHEST_SCORE = 8;

    /** Rises with each large value that was read, and falls with each other read. */
    private volatile int score;

    boolean areLarge() {
        return score >= HIGHEST_SCORE / 2;
    }

    /** Records the result of a call. */
    void saw(Object result) {
        if (result instanceof GetResult read) {
            int before = score;
            int after = isLarge(read) ? Math.min(HIGHEST_SCORE, before + 1) : Math.max(0, before - 1);
            if (after != before) {
                score = after;
            }
        }
    }

    private static boolean isLarge(GetResult read) {
        SiblingView only = read.siblings().size() == 1 ? read.siblings().get(0) : null;
        return only != null && !only.tombstone() && isLarge(only.value());
    }

    /** Text with many escapes counts as large sooner. A document is sent as it is, so it has none. */
    private static boolean isLarge(Value value) {
        int length = value.bytes().length;
        if (length < DetachedForm.MIN_BYTES) {
            return false;
        }
        return length >= LARGE_BYTES
                || (!value.isJson() && length + BYTES_PER_ESCAPE * estimatedEscapes(value.bytes()) >= LARGE_BYTES);
    }

    /** Ignores the control characters that text rarely has, because a binary value is sent in base64. */
    private static int estimatedEscapes(byte[] bytes) {
        int escapes = 0;
        for (int at = bytes.length / 2, end = at + SAMPLE_BYTES; at < end; at++) {
            byte b = bytes[at];
            escapes += b == '"' || b == '\\' || b == '\n' || b == '\r' || b == '\t' ? 1 : 0;
        }
        return escapes * bytes.length / SAMPLE_BYTES;
    }
}

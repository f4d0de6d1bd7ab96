package io.kvorum.request;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Window;
import io.kvorum.version.WriteId;
import java.util.function.Function;

/**
 * The fields that describe one attempt of a write with an id.
 *
 * @param done a watermark: the client has finished every write of the key whose id is no later than this; null if not given
 * @param first whether no other attempt had been sent before this one
 * @param window the time range in which the attempt may apply; null if even a plain write must run as a Paxos round
 */
public record Attempt(WriteId id, HybridTimestamp done, boolean first, Window window) {
    /** The response header with the cluster's time, in milliseconds since 1970. Only a node that accepts ids sends it. */
    public static final String TIME_HEADER = "X-Kvorum-Time";
    /** The field of a problem document that is {@code false} when no further attempt can find out the outcome. */
    public static final String REPEATABLE = "repeatable";
    /** A node waits up to this long for an attempt that is dated in the future, and rejects one that is further ahead. */
    public static final long MAX_AHEAD_MILLIS = 1_000;

    private static final int MAX_QUOTED_CHARS = 120;

    /**
     * Reads the attempt from a write's options; returns null for a write without an id.
     *
     * @throws KvorumException INVALID_REQUEST if the options contradict each other
     */
    public static Attempt of(RequestOptions options) {
        WriteId id = options.get(RequestFields.ID);
        HybridTimestamp done = options.get(RequestFields.DONE);
        boolean first = options.isTrue(RequestFields.FIRST);
        Window window = options.get(RequestFields.WINDOW);
        if (id == null) {
            if (done != null || first || window != null) {
                throw invalid("The options \"done\", \"first\" and \"window\" can only be used with \"id\"."
                        + " Add \"id\", or remove them");
            }
            return null;
        }
        if (done != null && done.compareTo(id.birth()) >= 0) {
            throw invalid("\"done\" must be earlier than the timestamp in \"id\" ("
                    + id.birth().millis() + "), got " + done.millis());
        }
        if (window != null && window.from().compareTo(id.birth()) < 0) {
            throw invalid("\"window\" must start at or after the timestamp in \"id\" ("
                    + id.birth().millis() + "), got "
                    + window.from().millis());
        }
        return new Attempt(id, done, first, window);
    }

    /** @param key null in the query of a batch */
    static <T> T parse(String key, String name, String expected, String text, Function<String, T> parser) {
        if (key == null) {
            throw invalid("\"" + name + "\" applies to a single write; set it on each item of the batch");
        }
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException malformed) {
            throw invalid("\"" + name + "\" must be " + expected + ", got "
                    + (text.length() > MAX_QUOTED_CHARS ? text.length() + " characters" : "\"" + text + "\""));
        }
    }

    private static KvorumException invalid(String detail) {
        return new KvorumException(FailureCode.INVALID_REQUEST, detail);
    }

    /** Whether another attempt could still determine the outcome after this failure. */
    public static boolean isRetryable(KvorumException failure) {
        return !Boolean.FALSE.equals(failure.facts().get(REPEATABLE));
    }

    /** A lower bound on the timestamp of whatever this attempt writes. */
    public HybridTimestamp notBefore() {
        return window == null ? id.birth() : window.from();
    }

    /** Whether this is a retry that may write without Paxos, although an earlier attempt may have been applied. */
    public boolean isPlainRetry() {
        return window != null && !first;
    }
}

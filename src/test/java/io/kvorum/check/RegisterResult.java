package io.kvorum.check;

import io.kvorum.request.ETags;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;

/**
 * What a client was told of a {@link Register}.
 *
 * @param value that a read, an add or a take showed, else null
 * @param etag of the value that was read, was written or made the condition fail; null when there is no value
 * @param timestamp of a write that was done, else null
 * @param byClock whether that write may have gone without a round, so that its timestamp decides its place
 */
public record RegisterResult(Outcome outcome, String value, String etag, HybridTimestamp timestamp, boolean byClock) {
    private static final String REPLACED = ETags.of(new Sibling(Dot.NONE, HybridTimestamp.ZERO, null));

    public static final RegisterResult ABSENT = read(null, null);
    public static final RegisterResult UNKNOWN = new RegisterResult(Outcome.UNKNOWN, null, null, null, false);
    public static final RegisterResult NOTHING = new RegisterResult(Outcome.NOTHING, null, null, null, false);

    /** What became of a call. */
    public enum Outcome {
        READ,
        WRITTEN,
        CONDITION_FAILED,
        /** The write may take effect at any time after it began, or never. */
        UNKNOWN,
        /** The call changed nothing, and showed nothing that has to be linearizable. */
        NOTHING
    }

    public static RegisterResult read(String value, String etag) {
        return new RegisterResult(Outcome.READ, value, etag, null, false);
    }

    /** The answer to a repeat that was replaced at once does not name the ETag under which readers saw its first attempt. */
    public static RegisterResult written(String etag, HybridTimestamp timestamp, boolean byClock) {
        return new RegisterResult(
                Outcome.WRITTEN,
                null,
                etag == null || etag.replace("\"", "").equals(REPLACED) ? null : etag,
                timestamp,
                byClock);
    }

    public static RegisterResult conditionFailed(String standing) {
        return new RegisterResult(Outcome.CONDITION_FAILED, null, standing, null, false);
    }

    /** The same answer with a value in it. */
    public RegisterResult showing(String shown) {
        return new RegisterResult(outcome, shown, etag, timestamp, byClock);
    }

    public boolean isWritten() {
        return outcome == Outcome.WRITTEN;
    }

    public boolean isDefinite() {
        return outcome != Outcome.UNKNOWN && outcome != Outcome.NOTHING;
    }
}

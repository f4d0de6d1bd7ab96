package io.kvorum.request.retry;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.Invariant;
import io.kvorum.failure.Outcome;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Window;
import io.kvorum.version.WriteId;
import java.util.EnumSet;
import java.util.Set;

/** One write of a client, through all its attempts. Not thread-safe. */
public final class RetryableWrite {
    /** A healthy node can pause for about this long. */
    public static final long LEAST_WINDOW_MILLIS = 100;

    /** After so many refused ids, something keeps all ids from working, and the write goes without one. */
    private static final int MOST_REFUSED_IDS = 3;

    private static final int MOST_DOUBLINGS = 2;
    private static final long MOST_WIDENED_MILLIS = 2_000;
    /** A round stores these refusals in a receipt, unless the attempt was the first. */
    private static final Set<FailureCode> VERDICTS = EnumSet.of(
            FailureCode.PRECONDITION_FAILED, FailureCode.NOT_FOUND, FailureCode.NOT_A_NUMBER, FailureCode.OVERFLOW);

    private final WriteIds ids;
    private final String key;
    private final boolean plain;

    /** Of the latest attempt; null if it has none. */
    private WriteId id;

    private Window window;
    /** Whether the latest attempt has no result yet. */
    private boolean awaited;

    /** The attempts that may have been applied, or may still be. */
    private int doubtful;
    /** When the last of their windows closes. */
    private HybridTimestamp notBefore;

    private int refusedIds;
    private long leastWindowMillis = LEAST_WINDOW_MILLIS;

    /** What follows from a failed attempt. */
    public enum Next {
        /** Only the id or the window was refused. Send the write again at once; the node is not at fault. */
        RESEND,
        /** Another attempt is safe, and may succeed later or at another node. */
        RETRY,
        /** The failure is the result of the call. */
        FAIL,
        /** The outcome is unknown, and no further attempt may be sent. */
        UNKNOWN
    }

    RetryableWrite(WriteIds ids, String key, boolean plain) {
        this.ids = ids;
        this.key = key;
        this.plain = plain;
        this.notBefore = ids.notBefore(key);
    }

    /** Whether some attempt may have been applied, so that giving up now leaves the outcome unknown. */
    public boolean isInDoubt() {
        return awaited || doubtful > 0;
    }

    /** Whether another attempt may be sent, even while the latest has no result. */
    public boolean canRepeat() {
        return id != null || !isInDoubt();
    }

    /** How long the next attempt has to wait for a window to close. Even a first one may, after an abandoned write to its key. */
    public long delayMillis() {
        HybridTimestamp until = awaited && window != null ? window.to() : notBefore;
        return until.packed() == 0 ? 0 : Math.max(0, until.millis() - ids.nowMillis());
    }

    /**
     * The fields of the next attempt, which is about to be sent. They are empty if the write has to go without an id.
     *
     * @param patienceMillis how long a healthy node may take to get to the write
     */
    public RequestOptions nextAttempt(long patienceMillis) {
        Invariant.check(canRepeat(), "a write id for the retry", () -> "null (key \"" + key + "\")");
        stopWaiting();
        awaited = true;
        window = null;
        if (notBefore.packed() > 0) {
            ids.pass(notBefore);
        }
        if (doubtful == 0) {
            closeId();
            if (refusedIds >= MOST_REFUSED_IDS || !ids.knowsTime()) {
                return RequestOptions.NONE;
            }
            id = ids.open(key);
        }
        if (plain) {
            HybridTimestamp from = doubtful == 0 ? id.birth() : ids.tick().max(notBefore);
            long length = Math.max(leastWindowMillis, patienceMillis << Math.min(doubtful, MOST_DOUBLINGS));
            window = new Window(from, HybridTimestamp.ofMillis(from.millis() + length));
        }
        return RequestOptions.NONE
                .with(RequestFields.ID, id)
                .with(RequestFields.DONE, ids.done(key, id))
                .with(RequestFields.FIRST, doubtful == 0 ? Boolean.TRUE : null)
                .with(RequestFields.WINDOW, window);
    }

    private void stopWaiting() {
        if (awaited) {
            awaited = false;
            doubtful++;
            notBefore = window == null ? notBefore : window.to();
        }
    }

    /** Whether the success of an attempt before the latest ends the call too. A later plain attempt could overwrite the next call. */
    public boolean acceptsEarlierSuccess() {
        return !plain;
    }

    /** An attempt before the latest has got a 503 or 507 after all, so it no longer keeps the call in doubt. */
    public void earlierAttemptRefused() {
        if (doubtful <= 0) {
            throw new IllegalStateException("No pending write was found for key \"" + key + "\". Report this bug");
        }
        doubtful--;
    }

    /** Ends the call with the timestamp from its response. */
    public void succeeded(HybridTimestamp written) {
        // A timestamp beyond the window is that of a round, which later writes of the key exceed anyway.
        if (window != null && written.compareTo(window.to()) < 0) {
            ids.pass(written);
        }
        awaited = false;
        doubtful = 0;
        end();
    }

    /**
     * Judges the failure of the latest attempt.
     *
     * @param code UNAVAILABLE if the attempt never left, and OUTCOME_UNKNOWN if it got no response
     * @param repeatable false if the problem document says so in {@link io.kvorum.request.Attempt#REPEATABLE}
     */
    public Next failed(FailureCode code, boolean repeatable) {
        if (code.outcome() == Outcome.UNKNOWN) {
            stopWaiting();
            return id != null && repeatable ? Next.RETRY : Next.UNKNOWN;
        }
        awaited = false;
        if (id != null && (code == FailureCode.ID_TOO_OLD || code == FailureCode.CLOCK_SKEW)) {
            widenWindow();
            return ++refusedIds <= MOST_REFUSED_IDS ? Next.RESEND : Next.RETRY;
        }
        if (id != null && doubtful == 0 && (code == FailureCode.NEEDS_LWW || code == FailureCode.LEVEL_NOT_REACHED)) {
            refusedIds = MOST_REFUSED_IDS;
            return Next.RESEND;
        }
        if (code.retryable()) {
            return Next.RETRY;
        }
        return doubtful == 0 || VERDICTS.contains(code) ? Next.FAIL : Next.UNKNOWN;
    }

    /** The attempt may have been slow, or the estimate of the time wrong by any amount, so the growth has a bound. */
    private void widenWindow() {
        if (window != null) {
            long needed = Math.max(window.to().millis(), ids.nowMillis())
                    - window.from().millis();
            leastWindowMillis = Math.min(MOST_WIDENED_MILLIS, 2 * needed);
        }
    }

    /** Ends the call, whatever became of it. Harmless if it has ended already. */
    public void end() {
        stopWaiting();
        if (doubtful > 0 && notBefore.packed() > 0) {
            ids.abandon(key, notBefore);
        }
        closeId();
    }

    private void closeId() {
        if (id != null) {
            ids.close(key, id);
            id = null;
        }
    }
}

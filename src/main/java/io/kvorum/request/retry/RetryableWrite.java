package io.kvorum.request.retry;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.Invariant;
import io.kvorum.failure.Outcome;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.version.Attributes;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Value;
import io.kvorum.version.Window;
import io.kvorum.version.WriteId;
import java.util.EnumSet;
import java.util.Set;

/** One write of a client, through all its attempts. Not thread-safe. */
public final class RetryableWrite {
    /** A healthy node can pause for about this long. */
    public static final long MIN_WINDOW_MILLIS = 100;

    /** After this many refused ids, ids are assumed not to work, and the write is sent without one. */
    private static final int MAX_REFUSED_IDS = 3;

    private static final int MAX_DOUBLINGS = 2;
    private static final long MAX_WIDENED_MILLIS = 2_000;
    /** A round stores these refusals in a receipt, unless the attempt was the first. */
    private static final Set<FailureCode> VERDICTS = EnumSet.of(
            FailureCode.PRECONDITION_FAILED,
            FailureCode.NOT_FOUND,
            FailureCode.NOT_A_NUMBER,
            FailureCode.OVERFLOW,
            FailureCode.NOT_A_RATE_LIMIT);

    private final WriteIds ids;
    private final String key;
    private final boolean plain;
    private final KeyCalls calls;
    private final KeyCalls.Call call;

    /** The latest attempt's id; null if it has none. */
    private WriteId id;

    private Window window;
    /** Whether the latest attempt has no result yet. */
    private boolean awaited;

    /** The number of attempts that may have been applied, or may still be. */
    private int doubtful;
    /** When the last window of an attempt in doubt closes. */
    private HybridTimestamp notBefore;

    /** Whether a round has refused it with a receipt, so that none of its attempts applies. */
    private boolean hasVerdict;

    /** Whether the next attempt keeps the id although none is in doubt. A node may have refused only a proxy's copy of an applied one. */
    private boolean keepsId;

    private boolean ended;
    private int refusedIds;
    private long minWindowMillis = MIN_WINDOW_MILLIS;

    /** What to do after a failed attempt. */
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

    RetryableWrite(WriteIds ids, String key, WriteKind kind, KeyCalls calls) {
        this.ids = ids;
        this.key = key;
        this.plain = kind.plain();
        this.calls = calls;
        this.call = calls.begin(kind);
        this.notBefore = ids.notBefore(key);
    }

    /** Returns what {@link #takeTurn} would, without taking the turn. */
    public Turn turn() {
        synchronized (ids) {
            return calls.turn(call, isInDoubt(), HybridTimestamp.ofMillis(Math.max(0, ids.nowMillis())));
        }
    }

    /**
     * Decides whether the next attempt may be sent. Once a write in doubt gets its turn, later calls to its key wait until it has ended.
     */
    public Turn takeTurn() {
        synchronized (ids) {
            Turn turn = turn();
            if (turn == Turn.GO) {
                calls.take(call, isInDoubt());
                // A call that this one waited for may have been abandoned.
                notBefore = notBefore.max(ids.notBefore(key));
            }
            return turn;
        }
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

    /** Like {@link #nextAttempt(long, long)}, for a sender whose windows are far shorter than its timeout. */
    public RequestOptions nextAttempt(long patienceMillis) {
        return nextAttempt(patienceMillis, Long.MAX_VALUE);
    }

    /**
     * The fields of the next attempt, which is about to be sent. They are empty if the write has to go without an id.
     *
     * @param patienceMillis how long a healthy node may take to get to the write
     * @param remainingMillis the time until the call's deadline
     */
    public RequestOptions nextAttempt(long patienceMillis, long remainingMillis) {
        Invariant.check(canRepeat(), "a write id for the retry", () -> "null (key \"" + key + "\")");
        stopWaiting();
        awaited = true;
        window = null;
        if (notBefore.packed() > 0) {
            ids.pass(notBefore);
        }
        synchronized (ids) {
            if (doubtful == 0 && !keepsId) {
                id = refusedIds >= MAX_REFUSED_IDS || !ids.knowsTime() ? null : ids.newId();
                calls.setBirth(call, id == null ? null : id.birth());
            }
            return id == null ? RequestOptions.NONE : fields(patienceMillis, remainingMillis);
        }
    }

    private RequestOptions fields(long patienceMillis, long remainingMillis) {
        HybridTimestamp from = doubtful == 0 || !plain ? id.birth() : ids.tick().max(notBefore);
        // The next attempt has to wait for this window to close, so a long one leaves it half of the time.
        long maxDoubled = Math.max(MAX_WIDENED_MILLIS, remainingMillis / 2);
        long doubled = Math.min(patienceMillis << Math.min(doubtful, MAX_DOUBLINGS), maxDoubled);
        long length = Math.max(Math.max(minWindowMillis, patienceMillis), doubled);
        HybridTimestamp to = HybridTimestamp.ofMillis(from.millis() + length);
        window = plain ? new Window(from, to) : null;
        return RequestOptions.NONE
                .with(RequestFields.ID, id)
                .with(RequestFields.DONE, calls.attempt(call, from, to))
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

    /**
     * Whether an earlier attempt's success also ends the call. Not for a plain write, whose later attempt could overwrite the next call.
     */
    public boolean acceptsEarlierSuccess() {
        return !plain;
    }

    /** Records that an earlier attempt has received a late 503 or 507, so it no longer keeps the call in doubt. */
    public void earlierAttemptRefused() {
        if (doubtful <= 0) {
            throw new IllegalStateException("No pending write was found for key \"" + key + "\". Report this bug");
        }
        doubtful--;
    }

    /**
     * Ends the call after a successful response.
     *
     * @param quorumResult null if the response names no replicas
     */
    public void succeeded(HybridTimestamp written, QuorumResult quorumResult) {
        // A timestamp beyond the window is that of a round, which later writes of the key exceed anyway.
        if (window != null && written.compareTo(window.to()) < 0) {
            ids.pass(written);
        }
        if (awaited && window != null && quorumResult != null && written.compareTo(window.from()) >= 0) {
            synchronized (ids) {
                calls.replaceEarlier(call, written, quorumResult);
            }
        }
        endAsApplied();
    }

    /** Ends a call that was told {@link Turn#REPLACED}. It counts as written just before the write that replaced it. */
    public WriteAnswer succeedAsReplaced(Value valueOrNull, Attributes attributes) {
        KeyCalls.Replacement later;
        synchronized (ids) {
            later = call.replacement();
        }
        endAsApplied();
        HybridTimestamp before = new HybridTimestamp(later.timestamp().packed() - 1);
        return WriteAnswer.superseded(key, valueOrNull, attributes, before, later.quorumResult());
    }

    private void endAsApplied() {
        awaited = false;
        doubtful = 0;
        end(true);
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
        keepsId = !plain && id != null && code.retryable() && code != FailureCode.ID_TOO_OLD;
        if (id != null && (code == FailureCode.ID_TOO_OLD || code == FailureCode.CLOCK_SKEW)) {
            widenWindow();
            return ++refusedIds <= MAX_REFUSED_IDS ? Next.RESEND : Next.RETRY;
        }
        if (id != null && doubtful == 0 && code == FailureCode.NEEDS_LWW) {
            refusedIds = MAX_REFUSED_IDS;
            return Next.RESEND;
        }
        if (code.retryable()) {
            return Next.RETRY;
        }
        hasVerdict = !plain && isVerdict(code);
        return doubtful == 0 || isVerdict(code) ? Next.FAIL : Next.UNKNOWN;
    }

    /** Whether a repeat that fails with this code has decided the write, so that no earlier attempt can still apply. */
    public static boolean isVerdict(FailureCode code) {
        return VERDICTS.contains(code);
    }

    /**
     * Widens the next window, because the attempt may have been slow. Growth is capped, because the time estimate may be far off instead.
     */
    private void widenWindow() {
        if (window != null) {
            long needed = Math.max(window.to().millis(), ids.nowMillis())
                    - window.from().millis();
            minWindowMillis = Math.min(MAX_WIDENED_MILLIS, 2 * needed);
        }
    }

    /** Ends the call, whatever became of it. Harmless if it has ended already. */
    public void end() {
        end(false);
    }

    private void end(boolean applied) {
        if (ended) {
            return;
        }
        ended = true;
        stopWaiting();
        id = null;
        synchronized (ids) {
            if (doubtful > 0 && notBefore.packed() > 0) {
                ids.abandon(key, notBefore);
            }
            calls.end(call, applied, doubtful > 0 && !hasVerdict);
            ids.forgetIfIdle(key);
        }
    }
}

package io.kvorum.client.update;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kvorum.port.Entropy;

/**
 * Decides when a client pauses its updates of one key, so that other clients do not starve.
 *
 * <p>An update succeeds only if nobody writes between its read and its write. A busy client never leaves a slower one
 * that much time, and cannot notice, because a failed write leaves no trace. So the winner pauses after each time
 * slice, while a loser retries soon. Conflicts lengthen the pause, since they show that more clients share the key.
 * Idle time makes up for lost time, so conflicts on a mostly free key cause no pause.
 */
final class Pacing {
    /** How long a client works on a key before it pauses. */
    private static final long SLICE_NANOS = MILLISECONDS.toNanos(200);

    /** With this many writes in a slice, the pause is about as long as an attempt, however slow attempts are. */
    private static final int MIN_WRITES = 4;

    private static final double PAUSE_PER_TIME_WON = 0.25;
    private static final double PAUSE_PER_TIME_LOST = 4;
    private static final long USUAL_PAUSE_NANOS = (long) (SLICE_NANOS * PAUSE_PER_TIME_WON);
    private static final long MAX_PAUSE_NANOS = MILLISECONDS.toNanos(1000);
    private static final long MAX_RETRY_DELAY_NANOS = MILLISECONDS.toNanos(200);
    private static final long MAX_IDLE_CREDIT_NANOS = MILLISECONDS.toNanos(500);

    /** So much of each gap is not idle time, because a few such clients together keep a key busy. */
    private static final long SHORT_GAP_NANOS = MILLISECONDS.toNanos(25);

    private final Entropy entropy;

    // The attempts of the current slice.
    private long wonNanos;
    private int writes;
    /** The time lost in conflicts less the idle time, so it is negative while the key is mostly free. */
    private long lostNanos = -MAX_IDLE_CREDIT_NANOS;

    private long lastEndNanos;
    /** The end of the last attempt, or of the pause that it has caused. */
    private long idleFromNanos;
    /** The pause that is due, counted from the end of the last attempt. */
    private long pauseNanos;

    Pacing(Entropy entropy) {
        this.entropy = entropy;
    }

    /** Returns the delay after a conflict. It grows with the cluster's latency, but not with the number of conflicts. */
    static long retryDelayMillis(long attemptNanos, Entropy entropy) {
        long delayNanos = (long) (entropy.nextDouble() * Math.min(attemptNanos, MAX_RETRY_DELAY_NANOS));
        return Math.max(1, NANOSECONDS.toMillis(delayNanos));
    }

    /** Records an attempt that wrote the key. */
    void won(long startNanos, long endNanos) {
        advance(startNanos, endNanos);
        wonNanos += endNanos - startNanos;
        writes++;
        long owedNanos = Math.max(0, lostNanos);
        if (wonNanos + owedNanos >= SLICE_NANOS && (owedNanos > 0 || writes >= MIN_WRITES)) {
            double meanNanos = PAUSE_PER_TIME_WON * wonNanos + PAUSE_PER_TIME_LOST * owedNanos;
            pauseNanos = Math.min(MAX_PAUSE_NANOS, (long) (meanNanos * (0.5 + entropy.nextDouble())));
            wonNanos = 0;
            lostNanos -= owedNanos;
            writes = 0;
        }
    }

    /** Records an attempt that conflicted with another write. */
    void lost(long startNanos, long endNanos) {
        advance(startNanos, endNanos);
        lostNanos += endNanos - startNanos;
        idleFromNanos += MAX_RETRY_DELAY_NANOS;
    }

    /**
     * Returns how long the next attempt must wait, and considers that pause taken.
     *
     * @param leftMillis the time until that update's deadline, of which the pause takes at most a quarter
     */
    long takePauseMillis(long nowNanos, long leftMillis) {
        long dueMillis = NANOSECONDS.toMillis(pauseNanos - (nowNanos - lastEndNanos));
        pauseNanos = 0;
        long pauseMillis = Math.max(0, Math.min(dueMillis, leftMillis / 4));
        if (pauseMillis > 0) {
            idleFromNanos = nowNanos + MILLISECONDS.toNanos(pauseMillis);
        }
        return pauseMillis;
    }

    /** Idle time counts as a pause, so occasional updates never wait. */
    private void advance(long startNanos, long endNanos) {
        // Shorter gaps do not add up, because a slower rival needs its time in one piece.
        if (startNanos - lastEndNanos >= USUAL_PAUSE_NANOS) {
            wonNanos = 0;
            writes = 0;
        }
        long idleNanos = Math.max(0, startNanos - idleFromNanos - SHORT_GAP_NANOS);
        lostNanos = Math.max(-MAX_IDLE_CREDIT_NANOS, lostNanos - idleNanos);
        idleFromNanos = endNanos;
        lastEndNanos = endNanos;
    }
}

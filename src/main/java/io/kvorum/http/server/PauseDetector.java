package io.kvorum.http.server;

import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A heartbeat that detects when an event loop has been paused. A socket does not report how long a request has waited
 * in it, so every request that is read before the loop has caught up may be as old as the pause. A loop that is merely
 * busy still runs its heartbeat. Used on that loop, except where noted.
 */
public final class PauseDetector {
    private static final Logger LOG = LoggerFactory.getLogger("kvorum.health");
    private static final long BEAT_MILLIS = 250;
    /** The shortest gap that counts as a pause. Shorter gaps happen on any busy machine. */
    private static final long MIN_PAUSE_MILLIS = 1_000;

    private static final long CATCH_UP_BEAT_MILLIS = 25;
    /** The loop has caught up after this many consecutive beats on time. */
    private static final int PUNCTUAL_BEATS = 4;
    /** An overloaded loop is never on time, but has read all its sockets after this many beats. */
    private static final int MAX_CATCH_UP_BEATS = 20;

    private final Clock clock;
    private final Scheduler scheduler;
    private final long usualTimeoutMillis;
    private volatile State state;
    private Scheduler.Cancellable next;
    private int punctualBeats;
    private int catchUpBeats;

    /** @param caughtUpNanos when the loop had caught up with the last pause, unless it {@code isCatchingUp} */
    private record State(long beatNanos, long pauseMillis, boolean isCatchingUp, long caughtUpNanos) {}

    /** @param usualTimeoutMillis a pause longer than this counts for every request, however long its own timeout is */
    public PauseDetector(Clock clock, Scheduler scheduler, long usualTimeoutMillis) {
        this.clock = clock;
        this.scheduler = scheduler;
        this.usualTimeoutMillis = usualTimeoutMillis;
        state = new State(clock.nanoTime(), 0, false, 0);
        next = scheduler.after(BEAT_MILLIS, this::beat);
    }

    /** Whether a request that was read at this time may have spent its whole timeout in a pause. Callable from any thread. */
    public boolean hasDelayed(long readNanos, long timeoutMillis) {
        long limit = Math.max(MIN_PAUSE_MILLIS, Math.min(timeoutMillis, usualTimeoutMillis));
        State seen = state;
        // A woken loop may read its sockets before it runs its timers.
        if (TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - seen.beatNanos()) >= limit) {
            return true;
        }
        return seen.pauseMillis() >= limit && (seen.isCatchingUp() || readNanos - seen.caughtUpNanos() < 0);
    }

    /** Whether a request with the usual timeout would count as delayed if it were read now. Callable from any thread. */
    public boolean isCatchingUp() {
        return hasDelayed(clock.nanoTime(), usualTimeoutMillis);
    }

    private void beat() {
        State before = state;
        long now = clock.nanoTime();
        long gapMillis = TimeUnit.NANOSECONDS.toMillis(now - before.beatNanos());
        long awaitedMillis = before.isCatchingUp() ? before.pauseMillis() : 0;
        // A short pause must not prolong the refusals after a long one, or a struggling node would never accept writes
        // again.
        if (gapMillis >= Math.max(MIN_PAUSE_MILLIS, Math.min(awaitedMillis, usualTimeoutMillis))) {
            punctualBeats = 0;
            catchUpBeats = 0;
            state = new State(now, gapMillis, true, now);
            if (gapMillis >= usualTimeoutMillis) {
                LOG.warn(
                        "The node's process was paused for about {} ms. Rejecting writes that were queued during the pause, as they may have timed out",
                        gapMillis);
            }
        } else if (before.isCatchingUp()) {
            punctualBeats = gapMillis < 2 * CATCH_UP_BEAT_MILLIS ? punctualBeats + 1 : 0;
            catchUpBeats++;
            state = new State(
                    now,
                    before.pauseMillis(),
                    punctualBeats < PUNCTUAL_BEATS && catchUpBeats < MAX_CATCH_UP_BEATS,
                    now);
        } else {
            state = new State(now, before.pauseMillis(), false, before.caughtUpNanos());
        }
        next = scheduler.after(state.isCatchingUp() ? CATCH_UP_BEAT_MILLIS : BEAT_MILLIS, this::beat);
    }

    public void stop() {
        next.cancel();
    }
}

package io.kvorum.replication.task;

import io.kvorum.cluster.status.TaskStatus;
import java.util.concurrent.TimeUnit;

/**
 * What a task has reported so far, from which its rate and time left are estimated. Immutable, so that metrics can read
 * it from any thread.
 *
 * @param share null until the task has reported a share. It starts at the first reported one, so that work done before
 *     a restart does not count as speed
 * @param activeNanos when the task last finished a step, or a wait for the rate limit
 * @param waiting how many steps are waiting for the rate limit
 * @param waitedNanos when the last such wait ended; null if there was none
 */
record TaskProgress(TaskKind kind, Slope bytes, Slope share, long activeNanos, int waiting, Long waitedNanos) {
    /** An estimate from a shorter time would be mostly noise. */
    private static final double MIN_ESTIMATE_SECONDS = 2;

    /** After this long without progress, the earlier speed predicts nothing. */
    private static final long MAX_IDLE_SECONDS = 60;

    private static final long THROTTLED_NANOS = TimeUnit.SECONDS.toNanos(10);

    static TaskProgress begun(TaskKind kind, long nanos) {
        return new TaskProgress(kind, Slope.startingAt(nanos, 0), null, nanos, 0, null);
    }

    TaskProgress advanced(long nanos, double done, long moreBytes) {
        Slope allBytes = bytes.with(nanos, bytes.value() + moreBytes);
        return new TaskProgress(kind, allBytes, share(nanos, done), nanos, waiting, waitedNanos);
    }

    private Slope share(long nanos, double reported) {
        if (Double.isNaN(reported)) {
            return null;
        }
        double done = Math.max(0, Math.min(1, reported));
        // The share falls when a task has to start over, or finds more to do.
        if (share == null || done < share.value()) {
            return Slope.startingAt(nanos, done);
        }
        return done > share.value() ? share.with(nanos, done) : share;
    }

    TaskProgress waitBegun() {
        return new TaskProgress(kind, bytes, share, activeNanos, waiting + 1, waitedNanos);
    }

    TaskProgress waitEnded(long nanos) {
        return new TaskProgress(kind, bytes, share, nanos, waiting - 1, nanos);
    }

    TaskStatus status(long nanos) {
        long idle = waiting > 0 ? 0 : TimeUnit.NANOSECONDS.toSeconds(nanos - activeNanos);
        boolean isMoving = idle < MAX_IDLE_SECONDS;
        return new TaskStatus(
                kind.wireName(),
                share == null ? null : (Double) share.value(),
                isMoving ? Math.round(bytes.growth() / Math.max(1, bytes.seconds(nanos))) : 0,
                isMoving ? secondsLeft(nanos) : null,
                idle,
                waiting > 0 || (waitedNanos != null && nanos - waitedNanos < THROTTLED_NANOS),
                null);
    }

    private Long secondsLeft(long nanos) {
        if (share == null || share.growth() == 0 || share.seconds(nanos) < MIN_ESTIMATE_SECONDS) {
            return null;
        }
        return Math.round((1 - share.value()) / share.growth() * share.seconds(nanos));
    }
}

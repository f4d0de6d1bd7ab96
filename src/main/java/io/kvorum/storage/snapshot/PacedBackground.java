package io.kvorum.storage.snapshot;

import io.kvorum.port.Background;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs the steps of a long job on the background thread, with pauses that leave most of the disk and processors to
 * writes. While writes are being committed, it pauses twice as long as the steps took, including their waits for the
 * disk. Otherwise it does not pause. Used on the store's thread.
 */
public final class PacedBackground {
    private static final int PAUSES = 2;
    /** The maximum pause, so that a stalled disk does not cause an even longer pause afterward. */
    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Background background;
    private final Scheduler scheduler;
    private final Clock clock;
    private final LongSupplier commits;
    private long commitsBefore;
    /** Pause time that is still owed. Timers count whole milliseconds, and steps may take less. */
    private long owedNanos;

    private long endedNanos;
    private Throwable stopped;
    private Scheduler.Cancellable pause;
    /** The callback to notify if the job is stopped during a pause. Null outside a pause. */
    private Consumer<Throwable> pausing;

    /**
     * Creates the pacer for one job.
     *
     * @param commits gives the number of the log's last commit, which shows whether writes are going on
     */
    public PacedBackground(Background background, Scheduler scheduler, Clock clock, LongSupplier commits) {
        this.background = background;
        this.scheduler = scheduler;
        this.clock = clock;
        this.commits = commits;
        this.commitsBefore = commits.getAsLong();
        this.endedNanos = clock.nanoTime();
    }

    /**
     * Runs a step, and calls {@code next} after a pause. Calls {@code failed} without a pause if the step fails or the
     * job was stopped.
     */
    public <T> void run(Background.Work<T> piece, Consumer<T> next, Consumer<Throwable> failed) {
        if (stopped != null) {
            failed.accept(stopped);
            return;
        }
        long begunNanos = clock.nanoTime();
        owedNanos = Math.max(-MAX_NANOS, owedNanos - (begunNanos - endedNanos));
        background.run(piece, done -> ended(begunNanos, () -> next.accept(done), failed), failed);
    }

    private void ended(long begunNanos, Runnable next, Consumer<Throwable> failed) {
        if (stopped != null) {
            failed.accept(stopped);
            return;
        }
        endedNanos = clock.nanoTime();
        owedNanos = Math.min(MAX_NANOS, owedNanos + PAUSES * (endedNanos - begunNanos));
        long commit = commits.getAsLong();
        if (commit == commitsBefore) {
            owedNanos = 0;
        }
        commitsBefore = commit;
        pausing = failed;
        pause = scheduler.after(Math.max(0, TimeUnit.NANOSECONDS.toMillis(owedNanos)), () -> {
            pausing = null;
            next.run();
        });
    }

    /** Runs a final step without a pause, even if the job was stopped. */
    public void runLast(Background.Work<Void> piece, Runnable then) {
        background.run(piece, done -> then.run(), failed -> then.run());
    }

    /** Stops the job. A step in progress still finishes, but no further step starts. */
    void stop(Throwable cause) {
        if (stopped != null) {
            return;
        }
        stopped = cause;
        Consumer<Throwable> waiting = pausing;
        if (waiting != null) {
            pausing = null;
            pause.cancel();
            waiting.accept(cause);
        }
    }
}

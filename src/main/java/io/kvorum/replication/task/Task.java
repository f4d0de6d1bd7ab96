package io.kvorum.replication.task;

import io.vertx.core.Future;

/** One run of a long task, through which the work reports its progress and learns when it may continue. */
public interface Task {
    /**
     * Reports a finished step. A task that reports none for a long time counts as stalled, so failed steps must not
     * be reported.
     *
     * @param share how much of the whole task is done, from 0 to 1, including what was done before a restart; NaN if
     *     that is unknown
     * @param bytes the size of the records that the step sent, received or removed; 0 if it only compared digests
     * @return completes when the rate limit allows the next step, which is at once without a limit. Never fails
     */
    Future<Void> advanced(double share, long bytes);

    /** Reports that an attempt has failed, and that the next one may repeat its steps. */
    void failed();

    /** Reports that the task has finished, or is no longer needed. Ending twice is harmless. */
    void end();
}

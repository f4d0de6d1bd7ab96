package io.kvorum.replication.status;

import io.kvorum.cluster.Sickness;
import io.kvorum.storage.engine.WriteProgress;

/**
 * Assesses a store's health from samples of its write progress. Time is counted in samples, so that a process pause or
 * a busy processor is not blamed on the disk.
 */
public final class StorageHealth {
    /** The time between two samples while the store {@link #needsSamples}. */
    public static final long SAMPLE_MILLIS = 50;

    private static final long SLOW_MILLIS = 200;
    private static final long HUNG_MILLIS = 2_000;
    /**
     * A disk counts as slow after this many slow commits, and as healthy again after as many consecutive fast commits.
     */
    private static final int COMMITS = 5;
    /** Without any writes, slow commits are forgotten after this time. */
    private static final long FORGET_MILLIS = 30_000;
    /**
     * How long a sickness outlasts its symptom. A full store has free space after each delete, and a slow disk is idle
     * between commits, but neither has recovered.
     */
    private static final long HOLD_MILLIS = 2_000;

    private WriteProgress last = WriteProgress.IDLE;
    private long stalledMillis;
    private int slowCommits;
    private int fastCommits;
    private long sinceSlowMillis;
    private Sickness full;
    private long sinceFullMillis;

    public void sample(WriteProgress now) {
        boolean committed = now.resolvedSequence() != last.resolvedSequence();
        sinceSlowMillis += SAMPLE_MILLIS;
        if (committed && stalledMillis >= SLOW_MILLIS) {
            slowCommits = Math.min(COMMITS, slowCommits + 1);
            fastCommits = 0;
            sinceSlowMillis = 0;
        } else if ((committed && ++fastCommits >= COMMITS) || sinceSlowMillis >= FORGET_MILLIS) {
            slowCommits = 0;
            fastCommits = 0;
        }
        stalledMillis = !committed && now.pending() && last.pending() ? stalledMillis + SAMPLE_MILLIS : 0;
        sinceFullMillis += SAMPLE_MILLIS;
        if (now.diskFull() || now.memoryFull()) {
            full = now.diskFull() ? Sickness.DISK_FULL : Sickness.MEMORY_FULL;
            sinceFullMillis = 0;
        } else if (sinceFullMillis >= HOLD_MILLIS) {
            full = null;
        }
        last = now;
    }

    /** Whether a duration is currently being measured. Otherwise an occasional sample is enough. */
    public boolean needsSamples() {
        return last.pending() || slowCommits > 0 || full != null;
    }

    /** The confirmed sickness; null while the store is healthy, or only suspected of being sick. */
    public Sickness confirmed() {
        if (last.directoryReplaced()) {
            return Sickness.DIRECTORY_REPLACED;
        }
        if (stalledMillis >= HUNG_MILLIS) {
            return Sickness.DISK_HUNG;
        }
        return full == null && slowCommits == COMMITS ? Sickness.DISK_SLOW : full;
    }

    /** Like {@link #confirmed}, but a single slow commit is enough. */
    public Sickness suspected() {
        Sickness confirmed = confirmed();
        boolean isSlow = stalledMillis >= SLOW_MILLIS || (slowCommits > 0 && sinceSlowMillis < HOLD_MILLIS);
        return confirmed == null && isSlow ? Sickness.DISK_SLOW : confirmed;
    }
}

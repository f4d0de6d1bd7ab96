package io.kvorum.cli.bulk;

import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.entry.Pace;
import java.io.IOException;
import java.util.function.DoubleSupplier;
import java.util.function.Function;

/**
 * The progress of a restore, which passes over its file up to three times: to verify it, to compare it with the cluster,
 * and to write it. The share is that of the current pass.
 */
public final class RestoreProgress {
    private final Pace pace;
    private DoubleSupplier share = () -> Double.NaN;
    /** The number of keys in the backup; NaN for a pipe, which is not verified beforehand. */
    private double keys = Double.NaN;

    /** @param task makes the pace that reports the given share */
    public RestoreProgress(Function<DoubleSupplier, Pace> task) {
        this.pace = task.apply(this::share);
    }

    /**
     * Verifies the whole backup, and counts its keys for the later passes.
     *
     * @param read the share of the file that has been read
     */
    public void verify(BackupReader backup, DoubleSupplier read) throws IOException {
        share = read;
        keys = backup.reportingTo(pace).verify();
    }

    /** Begins a pass in which this run compares or writes the backup, and returns the pace for it. */
    public Pace follow(BackupReader backup, RestoreRun run) {
        BackupReader reader = backup.reportingTo(pace);
        // The keys in doubt may be written before any is read.
        share = () -> Math.max(0, reader.keys() - run.unfinished()) / keys;
        return pace;
    }

    /** The progress of the current pass, from 0 to 1; NaN if unknown. */
    public double share() {
        return share.getAsDouble();
    }
}

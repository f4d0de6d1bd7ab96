package io.kvorum.cli.bulk;

import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.bulk.ImportRun.Mode;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.Pace;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Clock;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Writes a backup into a cluster, so that a restart of either side loses no finished work.
 *
 * <ol>
 *   <li>The run waits for nodes that restart, and stops before its next batch if they return as another cluster.
 *   <li>It keeps no state of its own. The next run {@linkplain #compare compares} the cluster with the backup, value by
 *       value, which finds the gaps that concurrent batches have left.
 *   <li>That run first settles the writes that may lack a quorum, and only then writes what is missing. Otherwise a second
 *       interruption would hide them behind newer writes.
 *   <li>Only {@link Mode#OVERWRITE} replaces the value of a key that the comparison found restored.
 *   <li>A resumed restore began when the interrupted one did, so it undoes no delete since then.
 * </ol>
 */
public final class RestoreRun {
    private final Cluster cluster;
    private final Supplier<Origin> identity;
    private final Report report;
    private final Patience patience;
    private final Origin target;
    private LongSupplier unfinished = () -> 0;
    private long firstRestoredMillis = Long.MAX_VALUE;

    /** @param identity fetches the cluster's identity. The constructor makes the first call */
    public RestoreRun(Cluster cluster, Supplier<Origin> identity, Report report) {
        this.cluster = new SameCluster(cluster);
        this.identity = identity;
        this.report = report;
        this.patience = Patience.forRestarts(cluster, report);
        this.target = identify();
    }

    private Origin identify() {
        return patience.ask(() -> identity, identity);
    }

    /**
     * Finds the entries of a backup that the cluster already holds. Writes nothing.
     *
     * @param createdMillis when the backup began
     * @param otherData receives each key with the prefix that has a value which the backup lacks
     */
    public RestoredEntries compare(
            Items backup, long createdMillis, String prefix, Clock clock, Pace pace, Consumer<String> otherData)
            throws IOException {
        BackupComparison comparison = new BackupComparison(backup, createdMillis, clock, pace, otherData);
        new ExportRun(cluster, Report.IGNORED, patience).run(prefix, null, comparison);
        firstRestoredMillis = comparison.firstRestoredMillis();
        return comparison.restored();
    }

    /**
     * Writes the entries that are not restored yet.
     *
     * @return the run, whose counts include the skipped entries
     */
    public ImportRun write(Items backup, RestoredEntries restored, Mode mode, Clock clock, Pace pace)
            throws IOException {
        ImportRun run = newRun(mode, clock, pace);
        unfinished = run::unfinished;
        settleDoubts(restored, run, mode, clock, pace);
        run.run(() -> nextMissing(backup, restored));
        requireSameCluster();
        return run;
    }

    private ImportRun newRun(Mode mode, Clock clock, Pace pace) {
        return new ImportRun(cluster, report, clock, mode, ImportRun.Lookups.IGNORED, patience, pace);
    }

    /** Brings the entries in doubt to a quorum, and adds all restored entries to the run's counts. */
    private void settleDoubts(RestoredEntries restored, ImportRun run, Mode mode, Clock clock, Pace pace)
            throws IOException {
        List<RestoredEntries.Written> inDoubt = restored.inDoubt();
        if (mode == Mode.OVERWRITE) {
            Iterator<RestoredEntries.Written> again = inDoubt.iterator();
            run.run(() -> again.hasNext() ? again.next().entry() : null);
            run.countSkipped(restored.count() - inDoubt.size(), 0);
        } else {
            ImportRun repeats = newRun(Mode.AS_SIBLINGS, clock, pace);
            new QuorumCheck(new RetryingBatches(cluster, patience), clock, repeats::create).run(inDoubt, pace);
            run.countSkipped(restored.count(), repeats.refused());
        }
    }

    /** How many keys have been read in order to be written, and are not written yet. */
    long unfinished() {
        return unfinished.getAsLong();
    }

    private static Item nextMissing(Items backup, RestoredEntries restored) throws IOException {
        Item item = backup.next();
        while (item != null && restored.contains(item)) {
            item = backup.next();
        }
        return item;
    }

    /** Checks the cluster's id before each batch, retries included. */
    private final class SameCluster implements Cluster {
        private final Cluster any;

        SameCluster(Cluster any) {
            this.any = any;
        }

        @Override
        public Supplier<String> page(String prefix, String after) {
            return any.page(prefix, after);
        }

        @Override
        public Supplier<List<String>> batch(List<String> puts) {
            requireSameCluster();
            return any.batch(puts);
        }

        @Override
        public long beganMillis() {
            return Math.min(firstRestoredMillis, any.beganMillis());
        }

        @Override
        public void rest(long millis) {
            any.rest(millis);
        }
    }

    private void requireSameCluster() {
        Origin now = target.isKnown() ? identify() : Origin.UNKNOWN;
        if (now.isKnown() && !target.equals(now)) {
            throw new StoppedException(
                    FailureCode.UNAVAILABLE.code(),
                    "The cluster id changed during the restore, so keys that were written before may be lost."
                            + " Check that no node has lost its data, and that all --server addresses belong to the"
                            + " same cluster");
        }
    }
}

package io.kvorum.cli.transfer;

import io.kvorum.cli.transfer.ImportRun.Mode;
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
 *   <li>The run waits for nodes that restart, and fails if they return as another cluster.
 *   <li>It keeps no state of its own. The next run {@linkplain #compare compares} the cluster with the backup, value by
 *       value, which finds the gaps that concurrent batches have left.
 *   <li>That run first repeats the writes that may lack a quorum, and only then writes what is missing. Otherwise a second
 *       interruption would hide them behind newer writes.
 * </ol>
 */
public final class RestoreRun {
    private final Cluster cluster;
    private final Supplier<Origin> identity;
    private final Report report;
    private final Patience patience;
    private final Origin target;
    private LongSupplier unfinished = () -> 0;

    /** @param identity asks which cluster responds, the first time right now */
    public RestoreRun(Cluster cluster, Supplier<Origin> identity, Report report) {
        this.cluster = cluster;
        this.identity = identity;
        this.report = report;
        this.patience = Patience.forRestarts(cluster, report);
        this.target = identify();
    }

    private Origin identify() {
        return patience.ask(() -> identity, identity);
    }

    /**
     * Finds what the cluster already holds of a backup. Writes nothing.
     *
     * @param otherData hears of each key with the prefix that has a value which the backup lacks
     */
    public RestoredEntries compare(Items backup, String prefix, Pace pace, Consumer<String> otherData)
            throws IOException {
        BackupComparison comparison = new BackupComparison(backup, pace, otherData);
        new ExportRun(cluster, Report.IGNORED, patience).run(prefix, null, comparison);
        return comparison.restored();
    }

    /**
     * Writes the backup, except for what is restored and not in doubt.
     *
     * @return the run, whose counts include what was skipped
     */
    public ImportRun write(Items backup, RestoredEntries restored, Mode mode, Clock clock, Pace pace)
            throws IOException {
        ImportRun run = new ImportRun(cluster, report, clock, mode, ImportRun.Lookups.IGNORED, patience, pace);
        unfinished = run::unfinished;
        List<Item.Entry> inDoubt = restored.inDoubt();
        Iterator<Item.Entry> again = inDoubt.iterator();
        run.run(() -> again.hasNext() ? again.next() : null);
        run.run(() -> nextMissing(backup, restored));
        run.countSkipped(restored.count() - inDoubt.size());
        requireSameCluster();
        return run;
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

    private void requireSameCluster() {
        Origin now = identify();
        if (target.isKnown() && now.isKnown() && !target.equals(now)) {
            throw new StoppedException(
                    FailureCode.UNAVAILABLE.code(),
                    "The cluster id changed during the restore, so keys that were written before may be lost."
                            + " Check that no node has lost its data, and that all --server addresses belong to the"
                            + " same cluster");
        }
    }
}

package io.kvorum.cli.backup;

import io.kvorum.cli.bulk.ImportRun;
import io.kvorum.cli.bulk.ImportRun.Mode;
import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClusterCalls;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.KeySpelling;
import io.kvorum.cli.terminal.Progress;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.runtime.SystemClock;
import java.io.IOException;
import java.util.function.Consumer;

/** Writes keys from a file to a cluster and reports the outcome, for both import and restore. */
public final class KeyImport {
    private KeyImport() {}

    /** Formats a count, such as "1 key" or "5 keys". */
    public static String formatKeyCount(long count) {
        return count == 1 ? "1 key" : count + " keys";
    }

    /** Formats the prefix as a phrase that follows "keys" in a message; empty if there is no prefix. */
    static String formatPrefix(String prefix) {
        return prefix.isEmpty() ? "" : " with the prefix \"" + prefix + "\"";
    }

    /** Summarizes how many keys a run wrote and skipped. */
    static String summary(ImportRun run, String prefix) {
        return formatKeyCount(run.keys())
                + formatPrefix(prefix)
                + (run.existing() == 0 ? "" : ", kept " + run.existing() + " already in the cluster")
                + (run.deleted() == 0 ? "" : ", skipped " + run.deleted() + " deleted during the restore")
                + (run.expired() == 0 ? "" : ", skipped " + formatExpiredCount(run.expired()));
    }

    /** Summarizes what a restore would do, given the counts of its dry run. */
    static String dryRunSummary(ImportRun run, String prefix, boolean missingOnly) {
        long kept = missingOnly ? run.existing() : run.leases();
        long overwritten = run.existing() - kept;
        return "would restore " + formatKeyCount(run.keys() + overwritten)
                + formatPrefix(prefix)
                + (overwritten == 0 ? "" : " (overwriting " + overwritten + " already in the cluster)")
                + (kept == 0 ? "" : ", keep " + kept + " already in the cluster")
                + (run.expired() == 0 ? "" : " and skip " + formatExpiredCount(run.expired()));
    }

    private static String formatExpiredCount(long count) {
        return count + (count == 1 ? " expired key" : " expired keys");
    }

    /**
     * Writes all keys.
     *
     * @param resumeHint a sentence that tells the user what to do after an interruption
     * @return the finished run, with its counts
     */
    static ImportRun write(
            ClusterCalls cluster, Console console, Input input, Items items, Mode mode, String resumeHint)
            throws IOException {
        return write(cluster, console, input, items, mode, resumeHint, false);
    }

    /**
     * Writes all keys, and optionally lists them.
     *
     * @param listsKeys whether to print each key that is looked up, and whether it exists
     */
    static ImportRun write(
            ClusterCalls cluster,
            Console console,
            Input input,
            Items items,
            Mode mode,
            String resumeHint,
            boolean listsKeys)
            throws IOException {
        try (Progress progress = new Progress(console, keys -> input.part(), resumeHint)) {
            ImportRun.Lookups lookups = listsKeys
                    ? (key, exists) -> progress.println((exists ? "exists   " : "missing  ") + KeySpelling.of(key))
                    : ImportRun.Lookups.IGNORED;
            ImportRun run = new ImportRun(cluster, progress, new SystemClock(), mode, lookups);
            run.run(items);
            finish(run, mode, items, progress);
            return run;
        }
    }

    /**
     * Warns about keys that have only some of the file's siblings. Either a restore was interrupted or an application
     * has resolved the conflict, and only the user can tell which.
     */
    static void warnOfMissingSiblings(ImportRun run, Consumer<String> warn, String remedy) {
        if (run.incomplete() > 0) {
            warn.accept("kept " + formatKeyCount(run.incomplete())
                    + " with only some of the file's siblings (concurrent values)."
                    + " If an earlier restore was interrupted, " + remedy + " to write the others");
        }
    }

    /** Ends a run that has read its whole file, and fails if any keys were rejected. */
    static void finish(ImportRun run, Mode mode, Items items, Progress progress) {
        progress.done();
        items.warnings().forEach(progress::warn);
        if (run.refused() > 0) {
            throw new CliException(
                    Exit.ERROR,
                    "not_taken",
                    (mode == Mode.DRY_RUN ? "Nothing was written" : "Wrote " + summary(run, ""))
                            + ". See the errors above for the " + formatKeyCount(run.refused()) + " that failed");
        }
    }
}

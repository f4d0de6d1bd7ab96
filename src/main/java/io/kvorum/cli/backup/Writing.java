package io.kvorum.cli.backup;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClusterCalls;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.KeySpelling;
import io.kvorum.cli.terminal.Progress;
import io.kvorum.cli.transfer.ImportRun;
import io.kvorum.cli.transfer.ImportRun.Mode;
import io.kvorum.cli.transfer.Items;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.runtime.SystemClock;
import java.io.IOException;
import java.util.function.Consumer;

/** What import and restore have in common: keys from a file into a cluster, and what became of them. */
public final class Writing {
    private Writing() {}

    /** So many of them in words. */
    public static String keys(long count) {
        return count == 1 ? "1 key" : count + " keys";
    }

    /** Goes on after "keys"; empty for the empty prefix. */
    static String under(String prefix) {
        return prefix.isEmpty() ? "" : " with the prefix \"" + prefix + "\"";
    }

    /** How many keys were written, and how many skipped. */
    static String outcome(ImportRun run, String prefix) {
        return keys(run.keys())
                + under(prefix)
                + (run.existing() == 0 ? "" : ", kept " + run.existing() + " already in the cluster")
                + (run.expired() == 0 ? "" : ", skipped " + expired(run.expired()));
    }

    /** What a dry run of a restore found. */
    static String forecast(ImportRun run, String prefix, boolean missingOnly) {
        String existing = missingOnly
                ? ", keep " + run.existing() + " already in the cluster"
                : " (overwriting " + run.existing() + " already in the cluster)";
        return "would restore " + keys(run.keys() + (missingOnly ? 0 : run.existing()))
                + under(prefix)
                + (run.existing() == 0 ? "" : existing)
                + (run.expired() == 0 ? "" : " and skip " + expired(run.expired()));
    }

    private static String expired(long count) {
        return count + (count == 1 ? " expired key" : " expired keys");
    }

    /**
     * Writes all keys.
     *
     * @param goOn what to do when it ends too early, a sentence
     * @return the run, which has counted them
     */
    static ImportRun write(ClusterCalls cluster, Console console, Input input, Items items, Mode mode, String goOn)
            throws IOException {
        return write(cluster, console, input, items, mode, goOn, false);
    }

    /** @param listsKeys whether to print each key that is looked up, and whether it exists */
    static ImportRun write(
            ClusterCalls cluster, Console console, Input input, Items items, Mode mode, String goOn, boolean listsKeys)
            throws IOException {
        try (Progress progress = new Progress(console, keys -> input.part(), goOn)) {
            ImportRun.Lookups lookups = listsKeys
                    ? (key, exists) -> progress.println((exists ? "exists   " : "missing  ") + KeySpelling.of(key))
                    : ImportRun.Lookups.IGNORED;
            ImportRun run = new ImportRun(cluster, progress, new SystemClock(), mode, lookups);
            run.run(items);
            finish(run, mode, items, progress);
            return run;
        }
    }

    /** An application may have resolved such a key's siblings to one of them, so only the user can decide. */
    static void warnOfMissingSiblings(ImportRun run, Consumer<String> warn, String remedy) {
        if (run.incomplete() > 0) {
            warn.accept("kept " + keys(run.incomplete()) + " with only some of the file's siblings (concurrent values)."
                    + " If an earlier restore was interrupted, " + remedy + " to write the others");
        }
    }

    /** Ends a run that has read its whole file, and fails if some keys were not taken. */
    static void finish(ImportRun run, Mode mode, Items items, Progress progress) {
        progress.done();
        items.warnings().forEach(progress::warn);
        if (run.refused() > 0) {
            throw new CliException(
                    Exit.ERROR,
                    "not_taken",
                    (mode == Mode.DRY_RUN ? "Nothing was written" : "Wrote " + outcome(run, ""))
                            + ". See the errors above for the " + keys(run.refused()) + " that failed");
        }
    }
}

package io.kvorum.cli.backup;

import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.bulk.ImportRun;
import io.kvorum.cli.bulk.ImportRun.Mode;
import io.kvorum.cli.bulk.RestoreProgress;
import io.kvorum.cli.bulk.RestoreRun;
import io.kvorum.cli.bulk.RestoredEntries;
import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ClusterCalls;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.FileFailures;
import io.kvorum.cli.command.KeyArgument;
import io.kvorum.cli.command.TypedPath;
import io.kvorum.cli.entry.Pace;
import io.kvorum.cli.entry.TextSource;
import io.kvorum.cli.format.SetAsideItems;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.KeySpelling;
import io.kvorum.cli.terminal.Progress;
import io.kvorum.client.KeyPage;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.runtime.SystemClock;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = "Restore keys from a backup or a set-aside file into a running cluster.",
        exitCodeList = {
            "0:all requested keys were written, kept or skipped",
            "1:the backup is corrupt or unreadable, no suitable backup was found in the directory, or some"
                    + " keys were rejected",
            ExitStatusHelp.USAGE,
            "3:the backup is partial and --partial was not given",
            "4:the cluster is not empty (use --resume, --missing-only or --overwrite) or is being upgraded, or"
                    + " --server names nodes of different clusters",
            "5:the cluster became unavailable and the restore may be incomplete. Run it again with --resume"
        },
        footer = {
            "%nFiles are verified before the restore starts; corrupt or altered files are",
            "rejected. Standard input is verified line by line during the restore. Expired",
            "values are skipped. Without --overwrite, a key that is written or deleted",
            "during the restore stays as it is.",
            "%nA set-aside file holds values that a node removed from outdated data. Most were",
            "deleted on purpose, so list them with --dry-run first. Restoring such a file",
            "never replaces a value, and skips corrupt lines.",
            "%nExamples:",
            "  kvorum restore monday.backup",
            "  kvorum restore monday.backup --resume --discover",
            "  kvorum restore monday.backup.gz --overwrite",
            "  kvorum restore monday.backup --prefix user: --missing-only --dry-run",
            "  kvorum restore set-aside-1795387444489.ndjson --key user:7",
            "  ssh store cat monday.backup | kvorum restore -"
        })
public final class RestoreCommand extends ClientCommand {
    @Parameters(paramLabel = "FILE", description = BackupsCommand.PATH + " May also be a set-aside file.")
    private String file;

    @Option(
            names = "--overwrite",
            description = "Restore into a non-empty cluster, replacing existing values. Keeps locks, finished"
                    + " idempotency keys that the backup has as running, and keys that are not in the backup.")
    private boolean overwrite;

    @Option(names = "--missing-only", description = "Restore into a non-empty cluster, keeping existing values.")
    private boolean missingOnly;

    @Option(
            names = "--resume",
            description = "Continue an interrupted restore of this file, skipping the values that the cluster already"
                    + " has. Without --overwrite or --missing-only, the cluster must hold nothing else.")
    private boolean resume;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Restore only keys with this prefix. Other keys in the cluster are left unchanged.")
    private String prefix;

    @Option(
            names = KeySpelling.OPTION,
            paramLabel = "ENCODED",
            description =
                    "Restore only this key of a set-aside file, percent-encoded (write %% as %%25). Can be repeated.")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--as-siblings",
            description =
                    "If the cluster keeps siblings, also restore set-aside values of keys that exist, beside their current values.")
    private boolean asSiblings;

    @Option(
            names = "--dry-run",
            description = "Count what would be restored, and write nothing. Also lists the keys of a set-aside file.")
    private boolean dryRun;

    @Option(names = "--partial", description = "Restore the backup even if it is partial and may be missing keys.")
    private boolean partial;

    @Mixin
    private DiscoverOption discover;

    public RestoreCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        if (overwrite && missingOnly) {
            throw usage("--overwrite cannot be combined with --missing-only. Use --overwrite to replace existing"
                    + " values, or --missing-only to keep them");
        }
        if ("".equals(prefix)) {
            throw usage("--prefix is empty (is a shell variable unset?). Omit it to restore all keys");
        }
        if (resume && dryRun) {
            throw usage("--resume cannot be combined with --dry-run. Use --missing-only --dry-run to count the keys"
                    + " that are left");
        }
        List<String> chosen = chosenKeys();
        askOften(cluster -> FileFailures.named("Restoring", Input.name(file), () -> {
            if (resume) {
                requireResumable();
            }
            cluster.requireOneCluster();
            discover.applyTo(cluster, console());
            String source = BackupDirectory.resolve(file, console());
            try (Input raw = Input.open(source, console())) {
                BufferedInputStream text = TextSource.ownFile(raw.stream());
                Input input = new Input(text, raw.file());
                if (SetAsideItems.recognizes(text)) {
                    restoreSetAside(cluster, input, chosen);
                } else if (!chosen.isEmpty() || asSiblings) {
                    throw usage("--key and --as-siblings require a set-aside file. For a backup, use --prefix");
                } else {
                    RestoreProgress passes = new RestoreProgress(
                            share -> dryRun ? Pace.UNLIMITED : cluster.pace(cluster.begin(TaskKind.RESTORE), share));
                    verify(source, passes);
                    restore(cluster, input, source, passes);
                }
            }
        }));
    }

    private void requireResumable() {
        if (!Input.isStandardInput(file) && (file.isEmpty() || !Files.exists(TypedPath.of(file)))) {
            // Opening the file will report the error.
            return;
        }
        if (!isFile(file)) {
            throw usage(
                    !Input.isStandardInput(file) && Files.isDirectory(TypedPath.of(file))
                            ? "--resume needs the name of the backup, because a newer one may have been added to the"
                                    + " directory meanwhile. \"kvorum backups list\" shows the names"
                            : "--resume reads the backup more than once, so it needs a file. To repeat a restore from"
                                    + " a pipe, use --missing-only");
        }
    }

    private static boolean isFile(String source) {
        return !Input.isStandardInput(source) && Files.isRegularFile(TypedPath.of(source));
    }

    private List<String> chosenKeys() {
        if (prefix != null && !keys.isEmpty()) {
            throw usage("--key cannot be combined with --prefix. Run the command once for each");
        }
        if (keys.contains("")) {
            throw usage("--key is empty (is a shell variable unset?). Omit it to restore all keys");
        }
        if (asSiblings && (missingOnly || dryRun)) {
            throw usage(
                    "--as-siblings cannot be combined with --missing-only or --dry-run. Use --dry-run alone to see which keys exist");
        }
        return keys.stream().map(key -> KeyArgument.decoded(key, this::usage)).toList();
    }

    private void restoreSetAside(ClusterCalls cluster, Input input, List<String> chosen) throws IOException {
        if (overwrite) {
            throw usage("--overwrite cannot be used with a set-aside file, because its values are outdated. To restore"
                    + " a key that exists, delete it first");
        }
        if (resume) {
            throw usage(
                    "--resume cannot be used with a set-aside file. It is safe to restore the file again without it");
        }
        new SetAsideRestore(console(), Objects.requireNonNullElse(prefix, ""), chosen)
                .run(cluster, input, dryRun, asSiblings);
    }

    /** Verifies a file before anything is restored. A pipe can be read only once, so it is verified during the restore. */
    private void verify(String source, RestoreProgress passes) throws IOException {
        if (!isFile(source)) {
            return;
        }
        try (Input input = Input.open(source, console())) {
            BackupReader backup = new BackupReader(input.stream());
            passes.verify(backup, input::part);
            if (backup.isIncomplete() && !partial) {
                throw CliException.incomplete(
                        "The backup is partial", ". Nothing was restored; use --partial to restore it anyway");
            }
        }
    }

    private void restore(ClusterCalls cluster, Input input, String source, RestoreProgress passes) throws IOException {
        String wanted = Objects.requireNonNullElse(prefix, "");
        BackupReader backup = new BackupReader(input.stream(), wanted);
        String scope = narrower(wanted, backup.prefix());
        if (!overwrite && !missingOnly && !resume) {
            requireEmpty(cluster.firstKey(scope), scope);
        }
        ImportRun run = dryRun
                ? KeyImport.write(cluster, console(), input, backup, Mode.DRY_RUN, "Nothing was written")
                : write(cluster, backup, source, scope, passes);
        if (prefix != null && run.foundNothing()) {
            console().tell("warning: the backup has no keys" + KeyImport.formatPrefix(prefix));
        }
        String summary =
                dryRun ? KeyImport.dryRunSummary(run, scope, missingOnly) : "restored " + KeyImport.summary(run, scope);
        console().println(summary + coverage(run, backup, scope));
        // With a pipe, this is known only after the last line.
        if (backup.isIncomplete() && !partial) {
            throw CliException.incomplete("The backup is partial");
        }
    }

    private ImportRun write(
            ClusterCalls cluster, BackupReader backup, String source, String scope, RestoreProgress passes)
            throws IOException {
        try (Progress progress = new Progress(console(), keys -> passes.share(), howToResume(source))) {
            RestoreRun restore = new RestoreRun(cluster, cluster::destination, progress);
            RestoredEntries restored =
                    resume ? compare(cluster, restore, source, scope, passes) : new RestoredEntries();
            Mode mode = mode();
            ImportRun run = restore.write(backup, restored, mode, new SystemClock(), passes.follow(backup, restore));
            KeyImport.warnOfMissingSiblings(
                    run, progress::warn, isFile(file) ? "add --resume" : "name the backup's file and add --resume");
            KeyImport.finish(run, mode, backup, progress);
            return run;
        }
    }

    private Mode mode() {
        if (missingOnly) {
            return resume ? Mode.MISSING_VALUES : Mode.MISSING_ONLY;
        }
        return overwrite ? Mode.OVERWRITE : Mode.INTO_EMPTY;
    }

    private RestoredEntries compare(
            ClusterCalls cluster, RestoreRun restore, String source, String scope, RestoreProgress passes)
            throws IOException {
        boolean acceptsOtherData = overwrite || missingOnly;
        if (!acceptsOtherData) {
            cluster.whenPartial(() -> {
                throw cannotCheck("holds only keys of this backup");
            });
        }
        try (Input input = Input.open(source, console())) {
            BackupReader backup = new BackupReader(input.stream(), scope);
            long createdMillis = backup.header().createdMillis();
            RestoredEntries restored = restore.compare(
                    backup, createdMillis, scope, new SystemClock(), passes.follow(backup, restore), key -> {
                        if (!acceptsOtherData) {
                            throw notEmpty(
                                    "The cluster has a value that is not in this backup, at the key "
                                            + KeySpelling.of(key),
                                    "");
                        }
                    });
            if (restored.count() > 0) {
                console()
                        .tell("resuming: the cluster already has " + KeyImport.formatKeyCount(restored.count())
                                + " of the backup");
            }
            return restored;
        }
    }

    private static String narrower(String wanted, String held) throws IOException {
        if (!wanted.startsWith(held) && !held.startsWith(wanted)) {
            throw new IOException("the backup contains only keys" + KeyImport.formatPrefix(held)
                    + ", so nothing matches --prefix \"" + wanted + "\"");
        }
        return wanted.startsWith(held) ? wanted : held;
    }

    private static void requireEmpty(KeyPage first, String scope) {
        if (!first.entries().isEmpty()) {
            throw notEmpty(
                    "The cluster already has keys" + KeyImport.formatPrefix(scope),
                    ". To continue an interrupted restore, use --resume");
        }
        if (first.partial()) {
            throw cannotCheck("is empty");
        }
    }

    private static CliException notEmpty(String finding, String moreAdvice) {
        return new CliException(
                Exit.CONFLICT,
                "not_empty",
                finding + ", so nothing was written. Use --missing-only to keep the existing values, or --overwrite"
                        + " to replace them" + moreAdvice);
    }

    private static CliException cannotCheck(String state) {
        return new CliException(
                Exit.ERROR,
                FailureCode.FORBIDDEN.code(),
                "Cannot check that the cluster " + state + ", because this account can read only some keys."
                        + " Nothing was written. Use an account with access to all keys, or a narrower --prefix."
                        + " To skip the check, add --missing-only or --overwrite");
    }

    private String howToResume(String source) {
        String again = "The remaining keys were not restored. To finish, run the command again";
        if (isFile(source)) {
            return again + (source.equals(file) ? "" : " for " + source) + (resume ? "" : " with --resume");
        }
        return again
                + (overwrite
                        ? "; it will start over from the first key"
                        : (missingOnly ? "" : " with --missing-only")
                                + "; it will start over and skip keys that already exist");
    }

    private static String coverage(ImportRun run, BackupReader backup, String scope) {
        if (backup.isIncomplete()) {
            return " (the backup is partial, so some keys may be missing)";
        }
        return scope.isEmpty() && run.expired() + run.existing() + run.deleted() == 0 ? ", the entire backup" : "";
    }
}

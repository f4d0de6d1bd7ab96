package io.kvorum.cli.backup;

import io.kvorum.cli.backupfile.BackupDigest;
import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.Predecessor;
import io.kvorum.cli.bulk.BackupRun;
import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ClusterCalls;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.FileFailures;
import io.kvorum.cli.command.TypedPath;
import io.kvorum.cli.entry.Pace;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Progress;
import io.kvorum.cli.terminal.Terminal;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.runtime.SystemClock;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = "Back up all keys and values of a running cluster.",
        exitCodeList = {
            "0:the backup is complete",
            "1:the file could not be written, or the account lacks permission to read all keys",
            ExitStatusHelp.USAGE,
            "3:a partial backup was written (--partial) and may be missing keys",
            "4:the cluster does not support listing keys yet; finish upgrading all nodes",
            "5:the cluster is unreachable or too few replicas responded; no backup was written"
        },
        footer = {
            "%nThe backup is written under a temporary name and renamed when complete.",
            "After an interruption, the same command resumes it.",
            "A new output file is readable only by its owner. An existing file keeps its",
            "permissions when overwritten.",
            "%nExamples:",
            "  kvorum backup monday.backup",
            "  kvorum backup users.backup --prefix user:",
            "  kvorum backup --dir /backups --keep 14",
            "  kvorum backup rescue.backup --r one",
            "  kvorum backup rescue.backup --partial",
            "  kvorum backup monday.backup.gz --compress"
        })
public final class BackupCommand extends ClientCommand {
    private static final String STANDARD_OUTPUT = "-";
    private static final int DEFAULT_KEEP = 7;
    private static final String CONTINUE = "This backup is unfinished. Run the same command again to resume it";
    private static final String DELETED =
            "the unfinished backup was deleted. If the disk is full, free some space before the next run";
    private static final String KEEP_FREES_NOTHING =
            ". Lowering --keep frees none, because old backups are deleted only after a success";
    private static final String START_OVER = "This backup is unfinished and cannot be used. Run the command again";

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "Output file. If omitted or \"-\", writes to standard output.")
    private String file = STANDARD_OUTPUT;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Back up only keys with this prefix.")
    private String prefix = "";

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Write a timestamped backup to this directory, verify it, then remove old backups. Only values that have changed since"
                            + " the last one are read from the cluster.")
    private String directory;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description = "With --dir, how many backups of this cluster to keep (default " + DEFAULT_KEEP + ").")
    private Integer keep;

    @Option(
            names = "--metrics-file",
            paramLabel = "FILE",
            description = "With --dir, write the newest backup's timestamp to this file as a Prometheus metric, for"
                    + " node_exporter to collect.")
    private String metricsFile;

    @Option(names = "--compress", description = "Compress the backup with gzip.")
    private boolean compress;

    @Mixin
    private ReadQuorumOption r;

    @Option(
            names = "--partial",
            description = "If too few replicas respond for some keys, back up what the available nodes have, and mark"
                    + " the backup as partial. Never overwrites a file.")
    private boolean partial;

    /** Whether the written backup is partial. */
    private boolean incomplete;

    private long written;
    /** The backup that {@code --dir} added; null until then. */
    private Backup added;

    private Future<Long> expectedKeys = Future.failedFuture("not estimated yet");

    private LongSupplier keysSoFar = () -> 0;

    public BackupCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        if (directory != null) {
            toDirectory();
            return;
        }
        if (keep != null || metricsFile != null) {
            throw usage("--keep and --metrics-file require --dir");
        }
        boolean toFile = !file.equals(STANDARD_OUTPUT);
        if (partial && toFile && Files.isRegularFile(TypedPath.of(file))) {
            throw usage(file + " already exists, and --partial never overwrites a file. Choose another name");
        }
        askOften(r.applied(
                this::quorum,
                "Use --partial to back up from the available nodes",
                cluster -> FileFailures.named("Backing up to", toFile ? file : "standard output", () -> {
                    if (toFile) {
                        toFile(cluster);
                    } else {
                        toStream(cluster, console().out());
                    }
                })));
        if (incomplete) {
            throw CliException.incompleteBackup();
        }
    }

    private void toDirectory() {
        if (directory.isEmpty()) {
            throw usage("--dir requires a directory name");
        }
        if (!file.equals(STANDARD_OUTPUT)) {
            throw usage("FILE cannot be combined with --dir, which names the backup automatically");
        }
        if (partial) {
            throw usage(
                    "--partial cannot be combined with --dir, because a partial backup could replace a complete one."
                            + " Specify FILE instead");
        }
        int count = Objects.requireNonNullElse(keep, DEFAULT_KEEP);
        if (count < 1) {
            throw usage("--keep must be at least 1, got " + count);
        }
        // Metrics are also written before the run, so that a job that never succeeds has a metric to alert on.
        writeMetrics();
        askOften(r.applied(
                this::quorum,
                "Run \"kvorum backup FILE --partial\" to back up from the available nodes",
                cluster -> FileFailures.named(
                        "Backing up to", directory, () -> addTo(BackupDirectory.of(directory), cluster, count))));
    }

    private void addTo(BackupDirectory backups, ClusterCalls cluster, int count) throws IOException {
        backUp(cluster, CONTINUE, backup -> added = backups.add(backup, count, console()::tell));
        writeMetrics();
        console().println(summary() + " to " + added.name());
    }

    /**
     * Writes the metrics file. A failure is only a warning, because broken monitoring must not prevent a backup.
     *
     * <p>Before the run, only a missing or empty file is written. The timestamp does not come from the directory, where another cluster's
     * backups could hide this job's failures.
     */
    private void writeMetrics() {
        if (metricsFile == null) {
            return;
        }
        try {
            FileFailures.named("Writing", metricsFile, () -> {
                Path path = TypedPath.of(metricsFile);
                if (added != null || !Files.exists(path) || Files.size(path) == 0) {
                    BackupMetrics.write(path, directory, prefix, added == null ? Instant.EPOCH : added.began());
                }
            });
        } catch (CliException e) {
            warn(e.getMessage());
        }
    }

    private void warn(String sentence) {
        console().tell("warning: " + sentence);
    }

    private String summary() {
        return "backed up " + KeyImport.formatKeyCount(written) + KeyImport.formatPrefix(prefix)
                + (incomplete ? ", as a partial backup" : "");
    }

    private void toFile(ClusterCalls cluster) throws IOException {
        Path path = TypedPath.of(file);
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            try (OutputStream device = Files.newOutputStream(path)) {
                toStream(cluster, Terminal.guarded(device, path));
            }
            return;
        }
        backUp(cluster, CONTINUE, backup -> new NamedBackup(backup, console()::tell).writeTo(path));
        console().println(summary());
    }

    private void toStream(ClusterCalls cluster, OutputStream out) throws IOException {
        backUp(cluster, START_OVER, backup -> backup.content()
                .writeTo(backup.beginIn(out), Predecessor.none(), OptionalLong.empty()));
    }

    private interface Destination {
        void take(NewBackup backup) throws IOException;
    }

    /**
     * Writes one backup to the destination.
     *
     * @param resumeHint a sentence that tells the user what to do after an interruption
     */
    private void backUp(ClusterCalls cluster, String resumeHint, Destination destination) throws IOException {
        cluster.whenPartial(() -> {
            throw new CliException(
                    Exit.ERROR,
                    FailureCode.FORBIDDEN.code(),
                    "This account can read only some of the keys" + KeyImport.formatPrefix(prefix)
                            + ". Use an account that can read all of them (created with --read '" + prefix
                            + "'), or limit the backup with " + (prefix.isEmpty() ? "--prefix" : "a longer --prefix"));
        });
        if (partial) {
            cluster.acceptTooFewReplicas();
        }
        String now = Instant.ofEpochMilli(new SystemClock().wallMillis()).toString();
        try (Progress progress = new Progress(console(), this::share, resumeHint)) {
            BackupRun run = new BackupRun(cluster, cluster, prefix, progress);
            BackupDigest.Kind digest =
                    directory != null && run.hasVersions() ? BackupDigest.Kind.XXH3 : BackupDigest.Kind.SHA_256;
            BackupHeader header = new BackupHeader(digest, now, prefix, run.origin());
            // The task ends with the session, so it also covers the verification.
            Task task = cluster.begin(TaskKind.BACKUP);
            Pace pace = cluster.pace(task, () -> share(keysSoFar.getAsLong()));
            NewBackup.Content content = (writer, predecessor, formerKeys) -> {
                expect(cluster, formerKeys);
                keysSoFar = writer::keys;
                run.writeTo(writer, predecessor, pace);
                written = writer.keys();
                incomplete = writer.isIncomplete();
                progress.done();
            };
            try {
                destination.take(new NewBackup(header, compress, run.hasVersions(), pace, content));
            } catch (IOException e) {
                if (resumeHint.equals(CONTINUE) && keysSoFar.getAsLong() > 0) {
                    // Progress would offer to resume a file that is gone.
                    progress.done();
                    progress.warn(DELETED + (directory == null ? "" : KEEP_FREES_NOTHING));
                }
                throw e;
            }
            if (written == 0 && !prefix.isEmpty()) {
                progress.warn("there are no keys" + KeyImport.formatPrefix(prefix));
            }
        }
    }

    /** Estimates the number of keys. Counting lists them all and ignores the rate limit, so it is done only for a visible progress bar. */
    private void expect(ClusterCalls cluster, OptionalLong formerKeys) {
        expectedKeys = formerKeys.isPresent()
                ? Future.succeededFuture(formerKeys.getAsLong())
                : cluster.estimateKeys(prefix, console().watched() && !partial);
    }

    /** The fraction done, or NaN while the total is unknown. It stays below 1, because there may be more keys than expected. */
    private double share(long keys) {
        return expectedKeys.succeeded() ? Math.min(0.99, keys / (expectedKeys.result() + 1.0)) : Double.NaN;
    }
}

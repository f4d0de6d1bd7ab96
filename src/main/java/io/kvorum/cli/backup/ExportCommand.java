package io.kvorum.cli.backup;

import io.kvorum.cli.bulk.ExportRun;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ClusterCalls;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.FileFailures;
import io.kvorum.cli.command.FileReplacement;
import io.kvorum.cli.command.ReadableOnlyOption;
import io.kvorum.cli.command.TypedPath;
import io.kvorum.cli.entry.LineSink;
import io.kvorum.cli.entry.ReplacingSink;
import io.kvorum.cli.entry.ResumePoint;
import io.kvorum.cli.entry.Sink;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Progress;
import io.kvorum.cli.terminal.ReaderGoneException;
import io.kvorum.cli.terminal.Terminal;
import io.kvorum.json.fast.Utf8;
import io.kvorum.runtime.OwnerOnly;
import io.vertx.core.Future;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "export",
        description = "Export keys and values as JSON lines, which \"kvorum import\" can read.",
        exitCodeList = {
            "0:all keys that the account can read were exported",
            "1:the node rejected the request, or the file could not be written or resumed",
            ExitStatusHelp.USAGE,
            "4:the cluster does not support listing keys yet; finish upgrading all nodes",
            "5:the cluster is unreachable or too few replicas responded; continue with --resume"
        },
        footer = {
            "%nA new output file is readable only by its owner. An existing file keeps its",
            "permissions when overwritten.",
            "%nExamples:",
            "  kvorum export keys.ndjson",
            "  kvorum export --prefix user: | jq -r .key",
            "  kvorum export keys.ndjson --resume"
        })
public final class ExportCommand extends ClientCommand {
    private static final String STANDARD_OUTPUT = "-";

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "Output file. If omitted or \"-\", writes to standard output.")
    private String file = STANDARD_OUTPUT;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Export only keys with this prefix.")
    private String prefix = "";

    @Option(names = "--resume", description = "Continue an interrupted export to FILE.")
    private boolean resume;

    @Mixin
    private ReadQuorumOption r;

    @Mixin
    private ReadableOnlyOption readableOnly;

    public ExportCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        boolean toFile = !file.equals(STANDARD_OUTPUT);
        if (resume && !toFile) {
            throw usage("--resume requires an output file. Specify the same file as in the interrupted export");
        }
        askOften(r.applied(
                this::quorum,
                "To export from the available nodes, lower the read quorum with \"--r one\"",
                cluster -> FileFailures.named("Exporting to", toFile ? file : "standard output", () -> {
                    if (toFile) {
                        toFile(cluster);
                    } else {
                        export(cluster, null, lines(console().out()));
                    }
                })));
    }

    private void toFile(ClusterCalls cluster) throws IOException {
        Path path = TypedPath.of(file);
        ResumePoint begin = resume && Files.exists(path) ? ResumePoint.find(path) : ResumePoint.BEGINNING;
        if (begin.lastKey() != null && !begin.lastKey().startsWith(prefix)) {
            throw usage(file + " contains keys that do not begin with \"" + prefix
                    + "\". Use the same --prefix as the interrupted export");
        }
        try (FileChannel channel = OwnerOnly.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            Sink lines = lines(Terminal.guarded(Channels.newOutputStream(channel), path));
            // Pipes and devices have no length.
            Sink sink = Files.isRegularFile(path) ? new ReplacingSink(channel, begin.length(), lines) : lines;
            long keys = export(cluster, begin.lastKey(), sink);
            if (Files.isRegularFile(path)) {
                FileReplacement.syncName(path);
            }
            if (begin.firstKey() != null) {
                warnOfEarlierKeys(cluster, begin.firstKey());
            }
            console().println("exported " + KeyImport.formatKeyCount(keys));
        }
    }

    /** Warns of keys that sort before the resumed file's first key. This is not an error, because they may be newer than the export. */
    private void warnOfEarlierKeys(ClusterCalls cluster, String first) throws IOException {
        String firstNow = ExportRun.firstKey(cluster, prefix);
        if (firstNow != null && Utf8.compare(firstNow, first) < 0) {
            console()
                    .tell("warning: some keys were not exported, because --resume skips keys that sort before those"
                            + " already in " + file + ". To include them, export again without --resume");
        }
    }

    private static Sink lines(OutputStream out) {
        return new LineSink(new BufferedOutputStream(out, 1 << 16));
    }

    private long export(ClusterCalls cluster, String after, Sink sink) throws IOException {
        if (!readableOnly.isGiven()) {
            cluster.whenPartial(() -> {
                throw ReadableOnlyOption.refusal(prefix);
            });
        }
        // A resumed export does not know how many keys the file already has.
        Future<Long> total =
                console().watched() && after == null ? cluster.count(prefix) : Future.failedFuture("not counted");
        String resumeHint = file.equals(STANDARD_OUTPUT)
                ? "The last line of the output may be incomplete"
                : "Run the same command with --resume to continue";
        try (Progress progress = new Progress(
                console(), keys -> total.succeeded() ? (double) keys / total.result() : Double.NaN, resumeHint)) {
            long keys = run(new ExportRun(cluster, progress), progress, after, sink);
            progress.done();
            return keys;
        }
    }

    private long run(ExportRun run, Progress progress, String after, Sink sink) throws IOException {
        try {
            return run.run(prefix, after, sink);
        } catch (ReaderGoneException e) {
            progress.done();
            throw new UncheckedIOException(e);
        }
    }
}

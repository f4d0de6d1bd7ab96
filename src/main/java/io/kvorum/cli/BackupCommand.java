package io.kvorum.cli;

import io.kvorum.cli.transfer.BackupWriter;
import io.kvorum.cli.transfer.ExportRun;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.runtime.SystemClock;
import io.vertx.core.Future;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = "Write all keys and values of the running cluster to a file for kvorum restore.",
        footer = {
            "%nThe file is there when it is complete: until then it has another name.",
            "%nExamples:",
            "  kvorum backup monday.backup",
            "  kvorum backup | gzip > monday.backup.gz"
        })
final class BackupCommand extends ClientCommand {
    private static final String STANDARD_OUTPUT = "-";

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "Where to write; without it, or with -, to standard output.")
    private String file = STANDARD_OUTPUT;

    BackupCommand(Console console) {
        super(console);
    }

    @Override
    void execute() {
        boolean toFile = !file.equals(STANDARD_OUTPUT);
        askOften(cluster -> FileFailures.named("Writing", toFile ? file : "standard output", () -> {
            if (toFile) {
                toFile(cluster);
            } else {
                backup(cluster, console().out());
            }
        }));
    }

    private void toFile(ClusterCalls cluster) throws IOException {
        Path path = TypedPath.of(file);
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            try (OutputStream device = Files.newOutputStream(path)) {
                backup(cluster, device);
            }
            return;
        }
        Path part = path.resolveSibling(path.getFileName() + ".part");
        try {
            long keys;
            try (FileChannel channel = FileChannel.open(
                    part, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
                keys = backup(cluster, Channels.newOutputStream(channel));
                channel.force(true);
            }
            Files.move(part, path, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
            console().println("backed up " + Writing.keys(keys));
        } finally {
            Files.deleteIfExists(part);
        }
    }

    private long backup(ClusterCalls cluster, OutputStream out) throws IOException {
        cluster.whenPartial(() -> {
            throw new CliException(
                    Exit.ERROR,
                    FailureCode.FORBIDDEN.code(),
                    "A backup holds all keys, and this account may read only some. Use one made with --read '', or kvorum export for a part");
        });
        Future<Long> total = console().watched() ? cluster.count("") : Future.failedFuture("not counted");
        try (Progress progress = new Progress(
                console(),
                keys -> total.succeeded() ? (double) keys / total.result() : Double.NaN,
                "This is no backup: begin again")) {
            String now = Instant.ofEpochMilli(new SystemClock().wallMillis()).toString();
            long keys = new ExportRun(cluster, progress)
                    .run("", null, new BackupWriter(new BufferedOutputStream(out, 1 << 16), now));
            progress.done();
            return keys;
        }
    }
}

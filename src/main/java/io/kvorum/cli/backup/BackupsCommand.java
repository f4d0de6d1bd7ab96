package io.kvorum.cli.backup;

import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.DurationOption;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.FileFailures;
import io.kvorum.cli.command.TypedPath;
import io.kvorum.cli.terminal.Console;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.storage.metadata.SetAsideFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Commands for backup files. The image has no ls, cat, rm or sleep, so these also handle backups and set-aside files in a pod. */
@Command(
        name = "backups",
        description = "List, verify and copy backup files. Works offline.",
        exitCodeList = {"0:done", BackupsCommand.UNREADABLE, ExitStatusHelp.USAGE, "3:the backup is partial"},
        footer = {
            "%nExamples:",
            "  kvorum backups list /backups",
            "  kvorum backups cat /backups > latest.backup",
            "  kvorum backups verify latest.backup"
        })
public final class BackupsCommand {
    static final String UNREADABLE = "1:the backup is missing, corrupt or unreadable";
    static final String PATH =
            "A backup file, a directory of backups (the newest is used), or \"-\" for standard input.";

    @Command(
            name = "list",
            description = "List the backups written by \"kvorum backup --dir\", oldest first.",
            exitCodeList = {"0:the backups were listed", "1:the directory cannot be read", ExitStatusHelp.USAGE},
            footer = {"%nExample:", "  kvorum backups list /backups"})
    public static final class Listing implements Runnable {
        private final Console console;

        @Parameters(paramLabel = "DIR", description = "The backup directory.")
        private String directory;

        public Listing(Console console) {
            this.console = console;
        }

        @Override
        public void run() {
            FileFailures.named(
                    "Reading",
                    directory,
                    () -> console.println(
                            Backup.table(BackupDirectory.of(directory).list()).toString()));
        }
    }

    @Command(
            name = "verify",
            description = "Check that a backup is complete and intact.",
            exitCodeList = {
                "0:the backup is complete and intact",
                UNREADABLE,
                ExitStatusHelp.USAGE,
                "3:the backup is partial"
            },
            footer = {"%nExample:", "  kvorum backups verify monday.backup"})
    public static final class Verify implements Runnable {
        private final Console console;

        @Parameters(paramLabel = "PATH", description = PATH)
        private String path;

        public Verify(Console console) {
            this.console = console;
        }

        @Override
        public void run() {
            FileFailures.named("Verifying", Input.name(path), () -> {
                for (String file : BackupDirectory.resolveAll(path, console)) {
                    FileFailures.named("Verifying", Input.name(file), () -> verify(file));
                }
            });
        }

        private void verify(String file) throws IOException {
            try (Input input = Input.open(file, console)) {
                BackupReader backup = new BackupReader(input.stream());
                console.println("verified " + KeyImport.formatKeyCount(backup.verify())
                        + KeyImport.formatPrefix(backup.prefix()) + ", backed up at "
                        + backup.header().created());
                if (backup.isIncomplete()) {
                    throw CliException.incomplete("The backup is partial");
                }
            }
        }
    }

    @Command(
            name = "cat",
            description =
                    "Write a backup or a set-aside file to standard output, for example to download it with kubectl exec. Verify the copy of a backup afterwards.",
            exitCodeList = {"0:the file was copied", "1:the file could not be copied", ExitStatusHelp.USAGE},
            footer = {"%nExample:", "  kvorum backups cat /backups > latest.backup"})
    public static final class Cat implements Runnable {
        private final Console console;

        @Parameters(paramLabel = "PATH", description = PATH)
        private String path;

        public Cat(Console console) {
            this.console = console;
        }

        @Override
        public void run() {
            FileFailures.named("Copying the backup from", Input.name(path) + " to standard output", () -> {
                try (Input input = Input.open(BackupDirectory.resolve(path, console), console)) {
                    input.stream().transferTo(console.out());
                    console.out().flush();
                }
            });
        }
    }

    @Command(
            name = "discard",
            description = "Delete a set-aside file once you have restored the keys you need. Refuses all other files.",
            exitCodeList = {
                "0:the file was deleted",
                "1:the file is not a set-aside file, or cannot be deleted",
                ExitStatusHelp.USAGE
            },
            footer = {"%nExample:", "  kvorum backups discard /data/node1/set-aside-1795387444489.ndjson"})
    public static final class Discard implements Runnable {
        private final Console console;

        @Parameters(paramLabel = "FILE", description = "The set-aside file, as named by \"kvorum cluster status\".")
        private String file;

        public Discard(Console console) {
            this.console = console;
        }

        @Override
        public void run() {
            FileFailures.named("Deleting", Input.name(file), () -> {
                Path path = TypedPath.of(file);
                if (!SetAsideFiles.isName(String.valueOf(path.getFileName()))) {
                    throw new IOException("expected a file named like set-aside-1795387444489.ndjson");
                }
                Files.delete(path);
                console.println("deleted " + file);
            });
        }
    }

    @Command(
            name = "sleep",
            description = "Sleep for TIME. Keeps a pod running so that you can access its backups with kubectl exec."
                    + " As a container's first process, it then waits for the commands that are still running there.",
            exitCodeList = {"0:the time has elapsed", ExitStatusHelp.USAGE, "143:terminated by SIGTERM"},
            footer = {"%nExample:", "  kvorum backups sleep 1h"})
    public static final class Sleep implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Parameters(paramLabel = "TIME", description = "How long to wait before exiting, such as 90s, 30m or 1h.")
        private String time;

        @Override
        public Integer call() throws InterruptedException {
            TimeUnit.MILLISECONDS.sleep(DurationOption.read(spec.commandLine(), "TIME", time, TimeUnit.SECONDS)
                    .toMillis());
            // When the first process of a container ends, the kernel kills all others, such as a long restore.
            while (ProcessHandle.current().pid() == 1
                    && ProcessHandle.allProcesses().anyMatch(Sleep::isAnotherCommand)) {
                TimeUnit.SECONDS.sleep(1);
            }
            return Exit.OK;
        }

        /** A process that has ended, but has not been reaped, has no command. */
        private static boolean isAnotherCommand(ProcessHandle process) {
            return process.pid() != 1 && process.info().command().isPresent();
        }
    }
}

package io.kvorum.cli.backup;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.FileFailures;
import io.kvorum.cli.command.TypedPath;
import io.kvorum.cli.entry.GzipBlocks;
import io.kvorum.cli.terminal.Console;
import io.kvorum.runtime.OwnerOnly;
import io.kvorum.runtime.SystemClock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A directory of backups, each named after its start time. A file gets its name only after it has been read back in full, and only then are
 * older backups removed. Files with other names are left alone.
 */
final class BackupDirectory {
    private static final String LOCK = ".kvorum.lock";
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    private final Path directory;
    private final Instant now;

    BackupDirectory(Path directory, Instant now) {
        this.directory = directory;
        this.now = now.truncatedTo(ChronoUnit.SECONDS);
    }

    static BackupDirectory of(String typed) {
        return new BackupDirectory(TypedPath.of(typed), Instant.ofEpochMilli(new SystemClock().wallMillis()));
    }

    /** Resolves an argument to a backup file. A directory means its newest backup, and is rejected if that choice is ambiguous. */
    static String resolve(String typed, Console console) throws IOException {
        if (!isDirectory(typed)) {
            return typed;
        }
        List<Backup> candidates = of(typed).candidates(warning -> console.tell("warning: " + warning));
        if (candidates.size() > 1) {
            Backup.table(candidates).takeLines().forEach(console::tell);
            throw new IOException(doubt(candidates) + ". Specify one of the files listed above");
        }
        return announce(typed, candidates, console).get(0);
    }

    /** Every backup that an argument could mean. */
    static List<String> resolveAll(String typed, Console console) throws IOException {
        return isDirectory(typed)
                ? announce(typed, of(typed).candidates(warning -> console.tell("warning: " + warning)), console)
                : List.of(typed);
    }

    private static boolean isDirectory(String typed) throws IOException {
        if (typed.isEmpty()) {
            throw new IOException("the path is empty. Specify a file or a directory");
        }
        return !Input.isStandardInput(typed) && Files.isDirectory(TypedPath.of(typed));
    }

    private static List<String> announce(String typed, List<Backup> backups, Console console) {
        List<String> paths = backups.stream()
                .map(backup -> typed + (typed.endsWith("/") ? "" : "/") + backup.name())
                .toList();
        String listed = String.join(", ", paths);
        console.tell(
                paths.size() == 1
                        ? "using the newest backup, " + listed
                        : "verifying " + paths.size() + " backups (" + listed + ") because " + doubt(backups));
        return paths;
    }

    private static String doubt(List<Backup> candidates) {
        if (!candidates.stream().allMatch(Backup::isReadable)) {
            return "the newest backup is unreadable";
        }
        if (candidates.stream().map(Backup::prefix).distinct().count() > 1) {
            return "the backups in the directory cover different prefixes";
        }
        if (candidates.stream().map(Backup::origin).distinct().count() == 1) {
            return "the number of keys dropped sharply between backups, which may indicate data loss";
        }
        return candidates.stream().allMatch(backup -> backup.origin().isKnown())
                ? "the backups come from different clusters, or the cluster was recreated"
                : "some backups in the directory do not record which cluster they came from";
    }

    /** The backups that a restore of this directory could mean, oldest first; at least one. */
    List<Backup> candidates(Consumer<String> warn) throws IOException {
        List<Backup> all = list();
        if (all.isEmpty()) {
            throw new IOException(
                    "the directory contains no backups written by \"kvorum backup --dir\". Specify a file");
        }
        Set<Backup> candidates = new HashSet<>(Set.of(all.get(all.size() - 1)));
        for (Backup backup : all) {
            if (backup.isReadable()) {
                candidates.addAll(new BackupSeries(backup, all).candidates());
            } else {
                warn.accept(backup.name() + " cannot be read");
            }
        }
        return all.stream().filter(candidates::contains).toList();
    }

    /** Lists the backups, oldest first. A backup dated in the future counts as old, so that a wrong clock cannot make it the newest. */
    List<Backup> list() throws IOException {
        List<Backup> backups = new ArrayList<>();
        for (Path file : files()) {
            BackupName.of(file)
                    .filter(name -> !name.isCompressed() || !isCompressedByUser(file))
                    .ifPresent(name -> backups.add(Backup.read(file, name.began())));
        }
        backups.sort(Comparator.comparing(this::isPast).thenComparing(Backup::began));
        return backups;
    }

    /** Whether a user ran gzip on the backup. That counts as renaming it, which exempts it from rotation. */
    private static boolean isCompressedByUser(Path file) {
        try (FileChannel channel = FileChannel.open(file)) {
            return GzipBlocks.isOtherGzip(channel);
        } catch (IOException unreadable) {
            return false;
        }
    }

    /**
     * Adds a backup, and then removes older ones of its {@linkplain BackupSeries series}.
     *
     * @param keep how many backups to keep, including the new one
     * @param tell receives messages, including errors that occur after the backup is complete. If those failed the command, a scheduler's
     *     retries would replace days of history within minutes
     */
    Backup add(NewBackup backup, int keep, Consumer<String> tell) throws IOException {
        try (FileChannel lock = openLock()) {
            acquire(lock);
            List<Backup> older = list();
            List<Path> parts =
                    files().stream().filter(BackupName::isPart).sorted().toList();
            BackupName name = nextName(older, backup.isCompressed());
            Path file = directory.resolve(name.toString());
            new ScheduledBackup(backup, older, now, tell).write(file, parts);
            Backup added = Backup.read(file, name.began());
            prune(older, added, keep, warning -> tell.accept("warning: " + warning));
            return added;
        }
    }

    private BackupName nextName(List<Backup> older, boolean isCompressed) throws IOException {
        Instant latest = latest(older.stream());
        // Two runs within one second need distinct names that sort in order.
        Instant began = now.isAfter(latest) ? now : latest.plusSeconds(1);
        // A backup that is unfinished or dated in the future may have this name, and be another cluster's.
        Set<Instant> taken = files().stream()
                .flatMap(file ->
                        BackupName.isPart(file) ? Stream.of(BackupName.ofPart(file)) : BackupName.of(file).stream())
                .map(BackupName::began)
                .collect(Collectors.toSet());
        while (taken.contains(began)) {
            began = began.plusSeconds(1);
        }
        return new BackupName(began, isCompressed);
    }

    private FileChannel openLock() throws IOException {
        try {
            return OwnerOnly.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "permission denied. You need write access to the directory and its " + LOCK + " file", e);
        }
    }

    /** The operating system releases this lock when a run is killed, so no manual cleanup is needed. */
    private static void acquire(FileChannel lock) throws IOException {
        String busy = "another backup is being written to this directory";
        try {
            if (lock.tryLock() == null) {
                throw new IOException(busy);
            }
        } catch (OverlappingFileLockException e) {
            throw new IOException(busy, e);
        }
    }

    private static void prune(List<Backup> older, Backup added, int keep, Consumer<String> warn) {
        List<Backup> all = Stream.concat(older.stream(), Stream.of(added)).toList();
        all.stream()
                .filter(backup -> !backup.isReadable())
                .forEach(backup -> warn.accept(backup.name() + " cannot be read, so it does not count towards --keep"
                        + " and will not be removed"));
        if (!added.isReadable()) {
            return;
        }
        BackupSeries series = new BackupSeries(added, all);
        List<Backup> expired = series.expired(keep);
        expired.forEach(backup -> remove(backup.file(), warn));
        series.candidates().stream()
                .skip(1)
                .filter(backup -> !expired.contains(backup))
                .forEach(backup -> warn.accept("not removing " + backup.name() + " ("
                        + KeyImport.formatKeyCount(backup.keys())
                        + ") because the number of keys dropped by more than half after"
                        + " it was taken. If that was intended, delete the file manually"));
        warnOfOtherOrigins(older, added, warn);
    }

    private static void warnOfOtherOrigins(List<Backup> older, Backup added, Consumer<String> warn) {
        long others = older.stream()
                .filter(backup -> added.prefix().equals(backup.prefix()))
                .filter(backup -> !backup.origin().isKnown() || !backup.origin().equals(added.origin()))
                .count();
        if (others > 0) {
            warn.accept(
                    added.origin().isKnown()
                            ? "found " + others + (others == 1 ? " backup" : " backups")
                                    + " that may belong to another cluster. Such backups are never removed"
                                    + " automatically. Run \"kvorum backups list\" and delete any you no longer need"
                            : "old backups were not removed, because the node did not report its cluster id."
                                    + " Upgrade the nodes. Until then, delete old backups manually");
        }
    }

    private static void remove(Path file, Consumer<String> warn) {
        try {
            FileFailures.named("Removing", file.getFileName().toString(), () -> Files.deleteIfExists(file));
        } catch (CliException e) {
            warn.accept(e.getMessage());
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private Instant latest(Stream<Backup> backups) {
        return backups.filter(this::isPast)
                .map(Backup::began)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    private boolean isPast(Backup backup) {
        return backup.began().isBefore(now.plus(CLOCK_SKEW));
    }
}

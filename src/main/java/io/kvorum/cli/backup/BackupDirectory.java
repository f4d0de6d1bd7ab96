package io.kvorum.cli.backup;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.FileFailures;
import io.kvorum.cli.command.FileReplacement;
import io.kvorum.cli.command.TypedPath;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.transfer.BackupReader;
import io.kvorum.runtime.OwnerOnly;
import io.kvorum.runtime.SystemClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A directory of backups that are named by the time at which they began. A file gets such a name only after it was read back whole,
 * and older ones are removed only after that. Files with other names are left alone.
 */
final class BackupDirectory {
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern(
                    "'kvorum-'uuuuMMdd'T'HHmmss'Z.backup'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final String LOCK = ".kvorum.lock";
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    private final Path directory;
    private final Instant now;

    /**
     * What the name and the first lines of a backup say.
     *
     * @param prefix empty for a backup of all keys; null when the file cannot be read
     */
    record Backup(Path file, Instant began, String prefix, boolean hasKeys) {}

    /** Writes a new backup. */
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    BackupDirectory(Path directory, Instant now) {
        this.directory = directory;
        this.now = now.truncatedTo(ChronoUnit.SECONDS);
    }

    static BackupDirectory of(String typed) {
        return new BackupDirectory(TypedPath.of(typed), Instant.ofEpochMilli(new SystemClock().wallMillis()));
    }

    /** The backup that an argument means: a directory stands for its newest, whose name the user is told. */
    static String resolve(String typed, Console console) throws IOException {
        if (typed.isEmpty()) {
            throw new IOException("the name is empty; give a file or a directory");
        }
        if (Input.isStandardInput(typed) || !Files.isDirectory(TypedPath.of(typed))) {
            return typed;
        }
        List<Backup> all = of(typed).list();
        if (all.isEmpty()) {
            throw new IOException("it is a directory that holds nothing from kvorum backup --dir; name a file");
        }
        if (all.stream().map(Backup::prefix).filter(Objects::nonNull).distinct().count() > 1) {
            throw new IOException("it holds backups of different prefixes; name a file that kvorum backups list shows");
        }
        String newest = typed
                + (typed.endsWith("/") ? "" : "/")
                + all.get(all.size() - 1).file.getFileName();
        console.tell("the newest backup is " + newest);
        return newest;
    }

    /** Oldest first. A backup that a wrong clock dated in the future counts as old, or it would pass for the newest until then. */
    List<Backup> list() throws IOException {
        List<Backup> backups = new ArrayList<>();
        for (Path file : files()) {
            began(file.getFileName().toString()).ifPresent(began -> backups.add(read(file, began)));
        }
        backups.sort(Comparator.comparing(this::isPast).thenComparing(Backup::began));
        return backups;
    }

    /** When the newest backup of this prefix began; the epoch when there is none. */
    Instant lastSuccess(String prefix) throws IOException {
        return Files.isDirectory(directory)
                ? latest(list().stream().filter(backup -> prefix.equals(backup.prefix)))
                : Instant.EPOCH;
    }

    /**
     * Adds a backup, and then removes older ones of the same prefix.
     *
     * @param keep how many stay, the new one included
     * @param warn hears what goes wrong once the backup is there. If that were a failure, a scheduler's retries would replace days of
     *     history within minutes
     * @return the new file
     */
    Path add(Content content, int keep, Consumer<String> warn) throws IOException {
        try (FileChannel lock = openLock()) {
            acquire(lock);
            removeUnfinished();
            List<Backup> older = list();
            Instant latest = latest(older.stream());
            // Two runs within a second need two names, in their order.
            Instant began = now.isAfter(latest) ? now : latest.plusSeconds(1);
            Path file = directory.resolve(NAME.format(began));
            write(file, content);
            prune(older, read(file, began), keep, warn);
            return file;
        }
    }

    private FileChannel openLock() throws IOException {
        try {
            return OwnerOnly.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "this user must be allowed to write the directory, and the file " + LOCK + " in it", e);
        }
    }

    /** The system frees this lock when a run is killed, so the next run needs nobody's help. */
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

    private void removeUnfinished() throws IOException {
        for (Path file : files()) {
            String name = file.getFileName().toString();
            if (name.endsWith(FileReplacement.PART)
                    && began(name.substring(0, name.lastIndexOf('.'))).isPresent()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static void write(Path file, Content content) throws IOException {
        try (FileReplacement replacement = FileReplacement.unlocked(file)) {
            content.writeTo(replacement.stream());
            try (InputStream written = replacement.readBack()) {
                long unused = new BackupReader(written).verify();
            }
            replacement.commit();
        }
    }

    private static void prune(List<Backup> older, Backup added, int keep, Consumer<String> warn) {
        int kept = 1;
        boolean keptKeys = added.hasKeys;
        for (int i = older.size() - 1; i >= 0; i--) {
            Backup backup = older.get(i);
            if (backup.prefix == null) {
                warn.accept(backup.file.getFileName() + " cannot be read, so it is neither counted nor removed");
            } else if (backup.prefix.equals(added.prefix) && !backup.file.equals(added.file)) {
                // Backups of a cluster that has lost all keys must not push out the last one that can bring them back.
                if (kept < keep || (backup.hasKeys && !keptKeys)) {
                    kept++;
                    keptKeys |= backup.hasKeys;
                } else {
                    remove(backup.file, warn);
                }
            }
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
        return backup.began.isBefore(now.plus(CLOCK_SKEW));
    }

    private static Optional<Instant> began(String name) {
        try {
            return Optional.of(NAME.parse(name, Instant::from));
        } catch (DateTimeException otherName) {
            return Optional.empty();
        }
    }

    private static Backup read(Path file, Instant began) {
        try (InputStream in = Files.newInputStream(file)) {
            BackupReader reader = new BackupReader(in);
            return new Backup(file, began, reader.prefix(), reader.next() != null);
        } catch (IOException unreadable) {
            return new Backup(file, began, null, false);
        }
    }
}

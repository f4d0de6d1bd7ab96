package io.kvorum.cli.backup;

import io.kvorum.cli.backupfile.BackupDigest;
import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.backupfile.Predecessor;
import io.kvorum.cli.command.FileReplacement;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * One run that writes a backup into a {@link BackupDirectory}. Its {@link Predecessor} consists of the files of interrupted runs and the
 * newest complete backup of the same keys. A warning explains why any of these cannot be used.
 *
 * <p>The run never appends to an unfinished backup, which lacks the writes acknowledged since its interruption.
 */
final class ScheduledBackup {
    /** How long the unfinished backup of another job is left alone. Covers the retries of a scheduler. */
    private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

    /** Limits disk use, because each unfinished file can be as large as a complete backup. */
    private static final int MAX_UNFINISHED = 2;

    private final NewBackup backup;
    private final Instant now;
    private final Consumer<String> tell;
    private final List<Backup> older;
    /** The newest complete backup of the same keys, or null. */
    private final Backup former;

    /** The unfinished backups that this run reads, newest first. Each is longer than the one before. */
    private final List<Unfinished> unfinished = new ArrayList<>();

    /** @param older the directory's backups, oldest first */
    ScheduledBackup(NewBackup backup, List<Backup> older, Instant now, Consumer<String> tell) {
        this.backup = backup;
        this.older = older;
        this.now = now;
        this.tell = tell;
        this.former =
                older.stream().filter(this::hasSameKeys).reduce((a, b) -> b).orElse(null);
    }

    private boolean hasSameKeys(Backup other) {
        return other.isReadable() && other.header().hasSameKeysAs(backup.header());
    }

    /**
     * Writes and verifies the backup.
     *
     * @param parts the directory's unfinished backups, oldest first
     */
    void write(Path file, List<Path> parts) throws IOException {
        try {
            writeWithPredecessor(file, parts);
        } catch (IOException e) {
            deleteUnfinished();
            throw e;
        }
        deleteUnfinished();
    }

    private void writeWithPredecessor(Path file, List<Path> parts) throws IOException {
        try (FileReplacement replacement = FileReplacement.viaPart(file)) {
            UserPrincipal user = replacement.owner();
            Path complete = completeOrNull(user);
            sortOut(parts, user);
            fillAndVerify(replacement, complete);
        } catch (Predecessor.DamagedException e) {
            warnOfFullBackup(former.name() + " is damaged (" + e.getMessage() + ")");
            try (FileReplacement replacement = FileReplacement.viaPart(file)) {
                fillAndVerify(replacement, null);
            }
        }
    }

    /** The file of {@link #former}, if it can be used. */
    private Path completeOrNull(UserPrincipal user) throws IOException {
        Backup newest = older.stream()
                .filter(other -> !other.isReadable() || hasSameKeys(other))
                .reduce((a, b) -> b)
                .orElse(null);
        if (!backup.hasVersions()) {
            if (former != null) {
                warnOfFullBackup("the cluster cannot tell which keys have changed. A proxy must pass /backup/page");
            }
        } else if (newest == null) {
            if (!older.isEmpty()) {
                warnOfFullBackup("no backup in the directory is known to be of this cluster and prefix");
            }
        } else if (!newest.isReadable()) {
            warnOfFullBackup(newest.name() + " cannot be read");
        } else if (newest.header().digest() != BackupDigest.Kind.XXH3) {
            warnOfFullBackup(newest.name() + " is in an older format");
        } else if (!Files.getOwner(newest.file()).equals(user)) {
            warnOfFullBackup(newest.name() + " belongs to another user");
        } else {
            return newest.file();
        }
        return null;
    }

    private void warnOfFullBackup(String reason) {
        tell.accept("warning: taking a full backup, because " + reason);
    }

    /** Finds the {@link #unfinished} backups, and deletes the others unless another job may still need them. */
    private void sortOut(List<Path> parts, UserPrincipal user) throws IOException {
        long longest = 0;
        for (int i = parts.size() - 1; i >= 0; i--) {
            Unfinished part = Unfinished.read(parts.get(i));
            if (isLeftToAnotherJob(part)) {
                continue;
            }
            Optional<String> obstacle = part.obstacle(backup, user);
            if (obstacle.isPresent()) {
                part.discard(obstacle.get(), tell);
            } else if (former != null
                    && former.began().isAfter(BackupName.ofPart(part.file()).began())) {
                part.discard("a newer backup is complete", tell);
            } else if (part.bytes() <= longest) {
                // A later run has copied all of it.
                Files.deleteIfExists(part.file());
            } else {
                longest = part.bytes();
                unfinished.add(part);
            }
        }
        while (unfinished.size() > MAX_UNFINISHED) {
            unfinished.remove(0).discard("earlier runs got further", tell);
        }
        if (!unfinished.isEmpty()) {
            tell.accept(Unfinished.RESUMING);
        }
    }

    private boolean isLeftToAnotherJob(Unfinished part) {
        return !part.hasSameKeysAs(backup)
                && part.header() != null
                && part.header().origin().isKnown()
                && !isOld(part);
    }

    private boolean isOld(Unfinished part) {
        return Duration.between(part.modified(), now).abs().compareTo(LONGEST_PAUSE) > 0;
    }

    private void fillAndVerify(FileReplacement file, Path completeOrNull) throws IOException {
        List<Path> parts = unfinished.stream().map(Unfinished::file).toList();
        backup.fill(
                file,
                new Predecessor(parts, completeOrNull, backup.reading()),
                former == null ? OptionalLong.empty() : OptionalLong.of(former.keys()));
        try (InputStream written = file.readBack()) {
            long unused =
                    new BackupReader(written).reportingTo(backup.reading()).verify();
        }
        file.commit();
    }

    private void deleteUnfinished() throws IOException {
        for (Unfinished part : unfinished) {
            Files.deleteIfExists(part.file());
        }
    }
}

package io.kvorum.cli.backup;

import io.kvorum.cli.command.FileReplacement;
import io.kvorum.cli.transfer.BackupDigest;
import io.kvorum.cli.transfer.BackupHeader;
import io.kvorum.cli.transfer.BackupReader;
import io.kvorum.cli.transfer.BackupWriter;
import io.kvorum.cli.transfer.Predecessor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * One run that writes a backup into a {@link BackupDirectory}, and makes use of what earlier runs have left there:
 *
 * <ol>
 *   <li>It appends to an unfinished backup that was written lately, and in the same way. The file keeps its name and so its start time, and
 *       holds every key that existed from then until the end.
 *   <li>Its {@link Predecessor} is the newest backup of the same keys, or else the longest unfinished one.
 *   <li>It deletes the other unfinished backups, except those that another job may still continue.
 * </ol>
 *
 * <p>Whatever it cannot use, it says so.
 */
final class ScheduledBackup {
    /** Covers the retries of a scheduler. After a longer pause, the backup that is due would get outdated values. */
    private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

    private final NewBackup backup;
    private final Instant now;
    private final Consumer<String> tell;
    private final List<Backup> older;
    /** The newest complete backup of the same keys, or null. */
    private final Backup former;

    /** The predecessor if it is a complete backup, or null. */
    private Backup complete;
    /** The predecessor if it is an unfinished backup, or null. */
    private Unfinished spare;

    /** An unfinished backup that is ready to be appended to. */
    private record Continued(Unfinished part, BackupWriter.Beginning beginning) {}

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
     * Writes and verifies the backup, and returns its file.
     *
     * @param file its name unless it continues another
     * @param parts the directory's unfinished backups, oldest first
     */
    Path write(Path file, List<Path> parts) throws IOException {
        complete = predecessorOrNull();
        Optional<Continued> continued = sortOut(withSameKeys(parts));
        Path written = file;
        try {
            if (continued.isPresent()) {
                written = finish(continued.get());
            } else {
                create(file);
            }
        } catch (Predecessor.DamagedException e) {
            warnOfFullBackup(complete.name() + " is damaged (" + e.getMessage() + ")");
            complete = null;
            create(file);
        } catch (IOException e) {
            deleteSpare();
            throw e;
        }
        deleteSpare();
        return written;
    }

    private Backup predecessorOrNull() {
        Backup newest = older.stream()
                .filter(other -> !other.isReadable() || hasSameKeys(other))
                .reduce((a, b) -> b)
                .orElse(null);
        if (!backup.hasVersions()) {
            if (former != null) {
                warnOfFullBackup(
                        "the cluster cannot tell which keys have changed. That needs level 7, and a proxy must pass /backup/page");
            }
        } else if (newest == null) {
            if (!older.isEmpty()) {
                warnOfFullBackup("no backup in the directory is known to be of this cluster and prefix");
            }
        } else if (!newest.isReadable()) {
            warnOfFullBackup(newest.name() + " cannot be read");
        } else if (newest.header().digest() != BackupDigest.Kind.XXH3) {
            warnOfFullBackup(newest.name() + " is in an older format");
        } else {
            return newest;
        }
        return null;
    }

    private void warnOfFullBackup(String reason) {
        tell.accept("warning: taking a full backup, because " + reason);
    }

    private List<Unfinished> withSameKeys(List<Path> parts) throws IOException {
        List<Unfinished> own = new ArrayList<>();
        for (Path file : parts) {
            Unfinished part = Unfinished.read(file);
            if (part.hasSameKeysAs(backup)) {
                own.add(part);
            } else if (part.header() == null || !part.header().origin().isKnown() || isOld(part)) {
                part.discard(part.difference(backup), tell);
            }
        }
        return own;
    }

    private boolean isOld(Unfinished part) {
        return Duration.between(part.modified(), now).abs().compareTo(LONGEST_PAUSE) > 0;
    }

    /** Finds the unfinished backup to continue and the {@link #spare}, and deletes the others. */
    private Optional<Continued> sortOut(List<Unfinished> own) throws IOException {
        if (own.isEmpty()) {
            return Optional.empty();
        }
        Unfinished newest = own.get(own.size() - 1);
        Optional<String> obstacle = obstacle(newest);
        Optional<Continued> continued = obstacle.isPresent() ? Optional.empty() : cut(newest);
        List<Unfinished> others = continued.isPresent() ? own.subList(0, own.size() - 1) : own;
        if (complete == null && backup.hasVersions()) {
            spare = others.stream()
                    .max(Comparator.comparingLong(Unfinished::bytes))
                    .orElse(null);
        }
        for (Unfinished part : others) {
            String reason = part.equals(newest)
                    ? obstacle.orElse("it is damaged, or has hardly begun")
                    : "a later run has replaced it";
            if (part.equals(spare)) {
                tell.accept("not continuing " + part.name() + ", because " + reason
                        + ". Its values are read again only if they have changed");
            } else {
                part.discard(reason, tell);
            }
        }
        return continued;
    }

    /** Why a file of the same keys must not be continued. */
    private Optional<String> obstacle(Unfinished part) {
        BackupHeader header = backup.header();
        if (isOld(part)) {
            return Optional.of("it was not written to within the last hour");
        }
        if (former != null
                && !former.began().isBefore(BackupName.ofPart(part.file()).began())) {
            return Optional.of("a newer backup is complete");
        }
        boolean isAlike = part.header().digest() == header.digest()
                && Objects.equals(part.header().readQuorum(), header.readQuorum())
                && BackupName.ofPart(part.file()).isCompressed() == backup.isCompressed();
        return isAlike
                ? Optional.empty()
                : Optional.of("it was written with another --r or --compress, or in another format");
    }

    private Optional<Continued> cut(Unfinished part) {
        try (FileChannel file = FileChannel.open(
                part.file(), StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.of(new Continued(part, BackupReader.cutToContinue(file, backup.reading())));
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    private Path finish(Continued continued) throws IOException {
        Unfinished part = continued.part();
        Path file = part.file().resolveSibling(BackupName.ofPart(part.file()).toString());
        tell.accept("continuing the backup that began at " + part.header().created() + ", after its first "
                + Writing.keys(continued.beginning().keys()));
        try (FileReplacement replacement = FileReplacement.continued(file)) {
            fillAndVerify(replacement, backup.continueIn(replacement.stream(), continued.beginning()));
        }
        return file;
    }

    private void create(Path file) throws IOException {
        try (FileReplacement replacement = FileReplacement.unlocked(file)) {
            fillAndVerify(replacement, backup.beginIn(replacement.stream()));
        }
    }

    private void fillAndVerify(FileReplacement file, BackupWriter writer) throws IOException {
        backup.fill(
                file, writer, predecessor(), former == null ? OptionalLong.empty() : OptionalLong.of(former.keys()));
        try (InputStream written = file.readBack()) {
            long unused =
                    new BackupReader(written).reportingTo(backup.reading()).verify();
        }
        file.commit();
    }

    private Predecessor predecessor() {
        if (complete != null) {
            return Predecessor.complete(complete.file());
        }
        return spare == null ? Predecessor.none() : Predecessor.unfinished(spare.file());
    }

    private void deleteSpare() throws IOException {
        if (spare != null) {
            Files.deleteIfExists(spare.file());
        }
    }
}

package io.kvorum.cli.backup;

import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.BackupReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The file that an interrupted backup has left.
 *
 * @param header null if the file is a link, or does not begin as a backup
 * @param modified when it was last written
 */
record Unfinished(Path file, BackupHeader header, long bytes, Instant modified) {
    static final String RESUMING = "resuming an unfinished backup. Its values are read again only if they have changed";

    static Unfinished read(Path file) throws IOException {
        BasicFileAttributes attributes =
                Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        return new Unfinished(
                file,
                attributes.isRegularFile() ? headerOrNull(file) : null,
                attributes.size(),
                attributes.lastModifiedTime().toInstant());
    }

    private static BackupHeader headerOrNull(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new BackupReader(in).header();
        } catch (IOException unreadable) {
            return null;
        }
    }

    String name() {
        return file.getFileName().toString();
    }

    boolean hasSameKeysAs(NewBackup backup) {
        return header != null && header.hasSameKeysAs(backup.header());
    }

    /** The reason, if any, why this file cannot be the predecessor of a backup that the user writes. */
    Optional<String> obstacle(NewBackup backup, UserPrincipal user) throws IOException {
        // In a shared directory, anybody could have put forged values there.
        return Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(user)
                ? obstacle(backup)
                : Optional.of("it belongs to another user");
    }

    /** The reason, if any, why this file cannot be the backup's predecessor, regardless of its owner. */
    Optional<String> obstacle(NewBackup backup) {
        if (!hasSameKeysAs(backup)) {
            return Optional.of(difference(backup));
        }
        return backup.hasVersions()
                ? Optional.empty()
                : Optional.of("the cluster cannot tell which keys have changed since");
    }

    private String difference(NewBackup backup) {
        if (header == null) {
            return "it cannot be read";
        }
        return header.origin().isKnown() && backup.header().origin().isKnown()
                ? "it is of another cluster or prefix"
                : "it may be of another cluster";
    }

    /** Deletes the file, with a warning unless it was empty. */
    void discard(String reason, Consumer<String> tell) throws IOException {
        Files.deleteIfExists(file);
        if (bytes > 0) {
            tell.accept("warning: discarded the unfinished backup " + name() + ", because " + reason);
        }
    }
}

package io.kvorum.cli.backup;

import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.terminal.TextTable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * A backup's metadata, taken from its file name and its first and last lines.
 *
 * @param header null if the file cannot be read
 */
record Backup(Path file, Instant began, BackupHeader header, long keys) {
    static Backup read(Path file, Instant began) {
        try (InputStream in = Files.newInputStream(file)) {
            return new Backup(file, began, new BackupReader(in).header(), BackupReader.statedKeys(file));
        } catch (IOException unreadable) {
            return new Backup(file, began, null, 0);
        }
    }

    static TextTable table(List<Backup> backups) throws IOException {
        TextTable table = new TextTable("NAME", "BYTES", "PREFIX", "KEYS", "CLUSTER", "ID");
        for (Backup backup : backups) {
            String prefix = backup.isReadable() ? backup.prefix() : "(unreadable)";
            table.row(
                    backup.name(),
                    Files.size(backup.file),
                    prefix.isEmpty() ? null : prefix,
                    backup.isReadable() ? backup.keys : null,
                    backup.origin().name(),
                    backup.origin().id());
        }
        return table;
    }

    String name() {
        return file.getFileName().toString();
    }

    boolean isReadable() {
        return header != null;
    }

    Origin origin() {
        return isReadable() ? header.origin() : Origin.UNKNOWN;
    }

    /** Empty for a backup of all keys; null when the file cannot be read. */
    String prefix() {
        return isReadable() ? header.prefix() : null;
    }
}

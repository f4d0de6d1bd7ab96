package io.kvorum.cli.backup;

import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.BackupWriter;
import io.kvorum.cli.backupfile.Predecessor;
import io.kvorum.cli.command.FileReplacement;
import io.kvorum.cli.entry.GzipBlocks;
import io.kvorum.cli.entry.Pace;
import java.io.IOException;
import java.io.OutputStream;
import java.util.OptionalLong;

/**
 * A backup that is about to be written.
 *
 * @param hasVersions whether the cluster reports versions, which are needed to use a predecessor
 * @param reading receives the progress while a predecessor is read or the new file is verified
 */
record NewBackup(BackupHeader header, boolean isCompressed, boolean hasVersions, Pace reading, Content content) {
    /** Where the keys come from. */
    interface Content {
        /**
         * Writes all keys and the backup's last line.
         *
         * @param formerKeys the number of keys in the previous backup
         */
        void writeTo(BackupWriter backup, Predecessor predecessor, OptionalLong formerKeys) throws IOException;
    }

    BackupWriter beginIn(OutputStream out) {
        return new BackupWriter(isCompressed ? new GzipBlocks(out) : out, header);
    }

    /**
     * Writes the file and closes the predecessor. If the cluster fails, the partial file is kept for the next run. After an
     * {@link IOException} it is not kept, because the disk may be full or the contents wrong.
     */
    void fill(FileReplacement file, Predecessor predecessor, OptionalLong formerKeys) throws IOException {
        BackupWriter backup = beginIn(file.stream());
        try (predecessor) {
            content.writeTo(backup, predecessor, formerKeys);
        } catch (RuntimeException e) {
            if (backup.keys() > 0) {
                backup.flush();
                file.keepPart();
            }
            throw e;
        }
    }
}

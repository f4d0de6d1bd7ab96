package io.kvorum.cli.backup;

import io.kvorum.cli.command.FileReplacement;
import io.kvorum.cli.transfer.BackupHeader;
import io.kvorum.cli.transfer.BackupWriter;
import io.kvorum.cli.transfer.GzipBlocks;
import io.kvorum.cli.transfer.Pace;
import io.kvorum.cli.transfer.Predecessor;
import java.io.IOException;
import java.io.OutputStream;
import java.util.OptionalLong;

/**
 * A backup that is about to be written.
 *
 * @param hasVersions whether it can use a predecessor
 * @param reading hears of the progress while a predecessor is read, or its own file is verified
 */
record NewBackup(BackupHeader header, boolean isCompressed, boolean hasVersions, Pace reading, Content content) {
    /** Where the keys come from. */
    interface Content {
        /**
         * Writes all keys, and the end of the backup.
         *
         * @param formerKeys how many keys the backup before had
         */
        void writeTo(BackupWriter backup, Predecessor predecessor, OptionalLong formerKeys) throws IOException;
    }

    BackupWriter beginIn(OutputStream out) {
        return new BackupWriter(isCompressed ? new GzipBlocks(out) : out, header);
    }

    /**
     * Writes a file, and closes the predecessor. If the cluster fails, the keys so far stay for the next run. After an
     * {@link IOException} nothing stays, because the disk may be full, or the file may hold what it should not.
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

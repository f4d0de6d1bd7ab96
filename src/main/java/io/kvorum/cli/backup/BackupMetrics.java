package io.kvorum.cli.backup;

import io.kvorum.cli.command.FileReplacement;
import io.kvorum.runtime.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;

/** Reports the time of the newest backup to Prometheus, through node_exporter's textfile collector. */
final class BackupMetrics {
    private static final String LAST_SUCCESS = "kvorum_backup_last_success_timestamp_seconds";

    private BackupMetrics() {}

    /**
     * Replaces the metrics file.
     *
     * @param directory the directory as typed. Together with the prefix, it distinguishes the jobs on one machine
     */
    static void write(Path file, String directory, String prefix, Instant lastSuccess) throws IOException {
        String labels = label("directory", directory) + (prefix.isEmpty() ? "" : "," + label("prefix", prefix));
        boolean isNew = !Files.exists(file);
        try (FileReplacement replacement = FileReplacement.viaPart(file)) {
            replacement.commit("# HELP " + LAST_SUCCESS + " Start time of the newest backup, or 0 if there is none.\n"
                    + "# TYPE " + LAST_SUCCESS + " gauge\n"
                    + LAST_SUCCESS + "{" + labels + "} " + lastSuccess.getEpochSecond() + "\n");
        }
        if (isNew && OwnerOnly.hasModes(file)) {
            // The collector runs as another user.
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        }
    }

    private static String label(String name, String value) {
        return name + "=\"" + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"";
    }
}

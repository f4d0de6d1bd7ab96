package io.kvorum.cli.backup;

import io.kvorum.cli.command.FileReplacement;
import io.kvorum.runtime.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;

/** Tells Prometheus how old the newest backup is, by a file for the textfile collector of node_exporter. */
final class BackupMetrics {
    private static final String LAST_SUCCESS = "kvorum_backup_last_success_timestamp_seconds";

    private BackupMetrics() {}

    /** @param directory as it was typed. With the prefix it tells the jobs of one machine apart */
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

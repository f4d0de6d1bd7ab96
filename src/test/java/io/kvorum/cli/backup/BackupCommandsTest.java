package io.kvorum.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scheduled backups, from the job to the restore. */
class BackupCommandsTest extends CliTest {
    @TempDir
    private Path directory;

    @Test
    void the_newest_backup_is_listed_copied_out_verified_and_restored() {
        String backups = directory.toString();
        run("restore", backups).failed(1, "error");
        for (String key : List.of("a", "b", "c")) {
            node.store(key, "v");
            run("backup", "--dir", backups, "--keep", "2").succeeded();
        }
        assertThat(run("backups", "list", backups).succeeded().lines()).hasSize(3);
        run("backups", "sleep", "0").succeeded();

        stdin = run("backups", "cat", backups).bytes();
        assertThat(run("backups", "verify", "-").succeeded().out()).startsWith("verified 3 keys, backed up at 2");
        stdin[stdin.length / 2]++;
        run("backups", "verify", "-").failed(1, "error");

        Outcome restored = run("restore", backups, "--server", anotherNode().endpoint());
        assertThat(restored.out()).isEqualTo("restored 3 keys, all of the backup\n");
        assertThat(restored.err()).contains("the newest backup is " + backups);

        run("backup", "--dir", backups, "--prefix", "a").succeeded();
        assertThat(run("restore", backups).failed(1, "error").err()).contains("different prefixes");
    }

    @Test
    void the_metric_is_zero_until_a_backup_succeeds_and_stays_when_one_fails() throws IOException {
        Path metrics = directory.resolve("backup.prom");
        String[] job = {"backup", "--dir", directory.toString(), "--metrics-file", metrics.toString()};
        Map<String, String> misconfigured =
                Map.of("KVORUM_TOKEN_FILE", directory.resolve("missing").toString());
        run(misconfigured, job).failed(2, "usage");
        assertThat(metrics)
                .content()
                .contains("\nkvorum_backup_last_success_timestamp_seconds{directory=\"")
                .endsWith("} 0\n");

        run(job).succeeded();
        String afterSuccess = Files.readString(metrics);
        assertThat(afterSuccess).containsPattern("} \\d{10}\n");
        node.stop();
        run(job).failed(5, "unavailable");
        assertThat(metrics).hasContent(afterSuccess);
    }

    @Test
    void a_metrics_file_that_cannot_be_written_costs_no_backup() {
        Outcome outcome = run("backup", "--dir", directory.toString(), "--metrics-file", directory + "/missing/a.prom");
        assertThat(outcome.exit()).isZero();
        assertThat(outcome.err()).contains("warning: Writing", "a.prom");
        assertThat(directory).isDirectoryContaining("glob:**.backup");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "backup --keep 3",
                "backup a --dir b",
                "backup --dir b --keep 0",
                "backup --dir b --partial",
                "restore a --overwrite --missing-only",
                "restore a --overwrite --prefix "
            })
    void flags_that_could_cost_data_are_refused(String typed) {
        run(typed.split(" ", -1)).failed(2, "usage");
        assertThat(node.requests()).isEmpty();
    }
}
